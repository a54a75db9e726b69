#!/usr/bin/env bash
# Builds a QEMU guest with a real kubelet and containerd, for the case "real-kubelet". Needs Debian on amd64, and "make package".
# These programs are only unpacked here. They run only in the guest.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
top=$PWD
src/lab/bin/install.sh qemu busybox e2fsprogs
umask 022
mkdir -p target/kubernetes/guest
cd target/kubernetes/guest

if [[ ! -f vmlinuz ]]; then
    apt-cache show linux-image-cloud-amd64 &>/dev/null || apt-get update -qq
    kernel=$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends: linux-image/ { print $2 }')
    apt-get download -qq "$kernel" containerd runc containernetworking-plugins
    for package in *.deb; do dpkg-deb -x "$package" root; done
    rm ./*.deb
    mv root/boot/vmlinuz-* vmlinuz
fi
rm -rf first layer image
mkdir -p first layer/{etc,usr/lib,var/lib/ringleader} image

add_libraries() { # DIRECTORY PROGRAM...
    { ldd "${@:2}" 2>/dev/null || true; } | { grep -oP '\s\K(/usr)?/lib\S+' || true; } | sort -u | xargs -r cp -L --parents -t "$1"
}
add_programs() { # DIRECTORY NAME...
    for name in "${@:2}"; do install -D "$(type -P "$name")" "$1/bin/$name"; done
    add_libraries "$1" "$1"/bin/*
}

# The image has the package, the user and the entry point of the Containerfile, but only a few programs of Debian.
cp -r "$top"/target/package/ringleader-*/ layer/usr/lib/ringleader
layer/usr/lib/ringleader/runtime/bin/java -Xshare:dump >/dev/null
add_programs layer sh bash sleep readlink dirname grep tail cat
add_libraries layer layer/usr/lib/ringleader/runtime/lib/{,server/}*.so
ln -s /usr/lib/ringleader/bin/ringleader layer/bin/ringleader
tar -C layer -cf image/layer.tar .
describe() { # ENTRYPOINT
    echo '{"architecture": "amd64", "os": "linux",
        "config": {"User": "10001:10001", "Env": ["PATH=/bin", "RINGLEADER_JAVA_OPTS=-XX:TieredStopAtLevel=1"], "Entrypoint": '"$1"'},
        "rootfs": {"type": "layers", "diff_ids": ["sha256:'"$(sha256sum image/layer.tar | cut -c -64)"'"]}}'
}
describe "$(sed -n 's/^ENTRYPOINT //p' "$top/deploy/Containerfile")" >image/ringleader.json
describe '["sleep", "infinity"]' >image/pause.json
echo '[{"Config": "ringleader.json", "RepoTags": ["ringleader:this"], "Layers": ["layer.tar"]},
    {"Config": "pause.json", "RepoTags": ["pause:this"], "Layers": ["layer.tar"]}]' >image/manifest.json
tar -C image -cf root/images.tar {manifest,ringleader,pause}.json layer.tar

add_programs root busybox mount umount
install ../tools/bin/kubelet root/usr/bin
add_libraries root root/usr/{bin,sbin,lib/cni}/*
install "$top/src/lab/kubernetes/guest-init.sh" root/init

# The initramfs only mounts the root disk.
add_programs first busybox
(cd root && find . -name 'virtio*.ko*' -exec cp --parents -t ../first {} +)
install /dev/stdin first/init <<'END'
#!/bin/busybox sh
/bin/busybox --install -s /bin
mkdir -p /dev /disk
mount -t devtmpfs none /dev
depmod
modprobe -a virtio_pci virtio_blk
mount -t ext4 /dev/vda /disk
exec switch_root /disk /bin/busybox sh /init
END
(cd first && find . | busybox cpio -o -H newc) >initramfs
