"""Gives each claim a directory on the machine that the scheduler has chosen. The directory has no limit of size."""
from rig import HOST, RIG, Json, api, watch


def on_claim(claim: Json, is_gone: bool) -> None:
    meta, spec = claim["metadata"], claim["spec"]
    machine = meta.get("annotations", {}).get("volume.kubernetes.io/selected-node")
    if machine and not is_gone and not spec.get("volumeName"):
        path = RIG / "disks" / meta["uid"]
        (path / "lost+found").mkdir(parents=True, exist_ok=True)
        place = {"matchExpressions": [{"key": HOST, "operator": "In", "values": [machine]}]}
        api("POST", "/api/v1/persistentvolumes", {"metadata": {"name": meta["uid"]}, "spec": {
            "capacity": spec["resources"]["requests"], "accessModes": spec["accessModes"], "storageClassName": "local",
            "local": {"path": str(path)}, "claimRef": {key: meta[key] for key in ("name", "namespace", "uid")},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [place]}}}})


api("POST", "/apis/storage.k8s.io/v1/storageclasses", {
    "metadata": {"name": "local", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
    "provisioner": "rig.test/local", "volumeBindingMode": "WaitForFirstConsumer", "allowVolumeExpansion": True})
watch("/api/v1/persistentvolumeclaims", on_claim)
