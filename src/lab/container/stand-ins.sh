#!/usr/bin/env bash
# Makes stand-ins for the two base images of deploy/Containerfile, so that buildah needs no registry: a minimal Debian 12, and the same
# with this machine's JDK, which must run on Debian 12, as Temurin does. They get the names of the real images, so they are kept in a
# storage of their own. Needs root.
#   src/lab/container/stand-ins.sh STORAGE
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
src/lab/bin/install.sh buildah debootstrap ip
storage=$1
buildah() { command buildah --root "$storage" --runroot "$storage-run" "$@"; }
{ read -r jdk && read -r base; } < <(awk '$1 == "FROM" { print $2 }' deploy/Containerfile)
if buildah images "$jdk" &>/dev/null && buildah images "$base" &>/dev/null; then
    exit 0
fi

echo "Making stand-ins for $base and $jdk. This takes a few minutes, but only once." >&2
container=$(buildah from scratch)
trap 'buildah rm "$container" >/dev/null' EXIT
root=$(buildah mount "$container")
unshare --mount debootstrap --variant=minbase bookworm "$root"
buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
buildah commit --quiet "$container" "$base"
javac=$(readlink -f "$(command -v "${JAVA_HOME:+$JAVA_HOME/bin/}javac")")
mkdir "$root/opt/java"
# Some JDKs have links to files elsewhere, and some of these files are missing.
(cd "${javac%/bin/javac}" && find -L . -type f -exec cp --parents -t "$root/opt/java" {} +)
ln -s /opt/java/bin/jlink "$root/usr/local/bin/jlink"
buildah commit --quiet "$container" "$jdk"
