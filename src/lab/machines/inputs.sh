#!/usr/bin/env bash
# Makes the slow inputs of run.sh, unless they are there, and prints the path.
#   src/lab/machines/inputs.sh system           a minimal Debian 12 with systemd and needrestart. Needs root
#   src/lab/machines/inputs.sh package COMMIT   the Debian package of an earlier release
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

make_system() {
    src/lab/bin/install.sh mmdebstrap
    unshare --mount mmdebstrap --quiet --variant=apt --include=systemd-sysv,dbus,procps,adduser,needrestart,libstdc++6 \
        bookworm "$work/result"
}

make_package() {
    git archive "$1" | tar -x -C "$work"
    DPKG_DEB_COMPRESSOR_LEVEL=1 make -s -C "$work" package
    mv "$work"/target/package/*.deb "$work/result"
}

case "${1:-} $#" in
    'system 1') result=target/machines/system ;;
    'package 2') result=target/machines/$2.deb ;;
    *) echo "Usage: inputs.sh system | package COMMIT" >&2 && exit 2 ;;
esac
if [[ ! -e $result ]]; then
    echo "Making $result. This takes a few minutes, but only once." >&2
    mkdir -p target/machines
    work=$(mktemp -d target/machines/unfinished.XXXX)
    trap 'rm -rf --one-file-system "$work"' EXIT
    "make_$1" "${@:2}" >&2
    mv "$work/result" "$result"
fi
realpath "$result"
