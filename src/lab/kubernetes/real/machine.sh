#!/usr/bin/env bash
# Boots a machine with containerd and a kubelet. It has its own processes, mounts and control groups. All machines share the
# network of the rig, and their pods share one bridge.
#   machine.sh machine-a
set -euo pipefail
# shellcheck source=src/lab/kubernetes/real/isolation.sh
source "$(dirname "$0")/isolation.sh"
name=$1 home=$RIG/$1 letter=${1#machine-}
number=$((16#$letter))

if (($$ != 1)); then
    mkdir -p "$home"/{lib,log}
    echo $$ >"$home/pid"
    enter_group "$name"
    exec unshare --cgroup --mount --uts --ipc --pid --fork --mount-proc --kill-child "$0" "$name" &>>"$LOGS/$name"
fi
mount -t tmpfs -o mode=755 none /run
protect_kernel
hostname "$name"
mount --bind "$home/lib" /var/lib
mount --bind "$home/log" /var/log
mount --make-rshared /
mkdir /run/cni
export TMPDIR=/run XDG_RUNTIME_DIR=/run

cat >/run/cni/pods.conflist <<END
{ "cniVersion": "1.0.0", "name": "pods", "plugins": [{ "type": "bridge", "bridge": "pods", "hairpinMode": true,
  "ipam": { "type": "host-local", "routes": [{ "dst": "10.96.0.0/24" }], "ranges": [[{ "subnet": "10.244.0.0/16",
    "rangeStart": "10.244.$number.1", "rangeEnd": "10.244.$number.250", "gateway": "10.244.0.1" }]] } }] }
END
cat >/run/containerd.toml <<END
version = 2
plugins."io.containerd.internal.v1.opt".path = "/run/opt"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/pause:1"
restrict_oom_score_adj = true # asks for no protection from the kernel's OOM killer
disable_apparmor = true # would load a profile into the kernel
disable_hugetlb_controller = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "/run/cni" }
END
cat >/run/kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: 10.244.0.$number
healthzPort: 0
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
clusterDNS: [10.244.0.1]
clusterDomain: corp.test
resolvConf: ""
# The kubelet leaves the host alone.
featureGates: { KubeletInUserNamespace: true }
cgroupRoot: /
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
makeIPTablesUtilChains: false
volumePluginDir: /run/flex
# The kubelet ignores the host's swap, and how full its memory and its disk are.
failSwapOn: false
localStorageCapacityIsolation: false
evictionHard: { memory.available: 0% }
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
END

containerd --config /run/containerd.toml &>>"$LOGS/$name.containerd" &
until ctr version &>/dev/null; do sleep 1; done
if [[ ! -e $home/imported ]]; then
    for archive in "$RIG"/images/*.tar; do ctr --namespace k8s.io images import "$archive"; done
    touch "$home/imported"
fi
ip address replace "10.244.0.$number/16" dev pods
while true; do
    kubelet --config /run/kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip "10.244.0.$number" --housekeeping-interval 60s \
        --node-labels "topology.kubernetes.io/zone=zone-$letter" || sleep 2
done
