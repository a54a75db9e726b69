#!/usr/bin/env bash
# Builds the images that the real kubelets import, as archives in a directory. The base images are those of "make test-container".
set -euo pipefail
images=$1 storage=$PWD/target/container/storage
buildah() { command buildah --root "$storage" --runroot "$storage-run" "$@"; }
save() { buildah push --quiet localhost/rig "docker-archive:$images/${1/:/-}.tar:$1" && buildah rmi localhost/rig >/dev/null; }
build() { buildah build --quiet --pull-never --isolation chroot --tag localhost/rig "$@" >/dev/null; }

echo "Building the images."
mkdir -p "$images" target/container
src/lab/kubernetes/images.sh "$images"
src/lab/container/stand-ins.sh "$storage"
for tag in this "$LAST_RELEASE"; do
    build --build-arg "VERSION=$tag" --file deploy/Containerfile "$images"
    save "ringleader:$tag"
done

base=$(awk '$1 == "FROM" { image = $2 } END { print image }' deploy/Containerfile)
build --file - "$images/shop-1" <<END
FROM $base
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends python3
COPY bin/shop /usr/bin/
USER 10001
ENTRYPOINT ["shop"]
END
save shop:1
build --file - "$images/shop-1" <<END
FROM $base
USER 65535
ENTRYPOINT ["sleep", "infinity"]
END
save pause:1
buildah rmi --prune >/dev/null
