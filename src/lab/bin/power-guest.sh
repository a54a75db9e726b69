#!/usr/bin/env bash
# Builds the guest of "make test-power" in a directory: Debian's kernel, and an initramfs with BusyBox and the Java of this machine.
# The guest runs the node that the directory has in root/node, with its data on the only disk.
#   src/lab/bin/power-guest.sh target/power
set -euo pipefail
if [[ $(dpkg --print-architecture 2>/dev/null) != amd64 ]]; then
    echo "The guest needs Debian on amd64, because it uses Debian's kernel and the programs of this machine." >&2
    exit 1
fi
"$(dirname "${BASH_SOURCE[0]}")/install.sh" qemu busybox e2fsprogs
cd "$1"

if [[ ! -f vmlinuz ]]; then
    apt-cache show linux-image-cloud-amd64 &>/dev/null || apt-get update -qq
    package=$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends: linux-image/ { print $2 }')
    apt-get download -qq "$package"
    dpkg-deb -x "$package"_*.deb kernel
    modules=root/lib/modules/${package#linux-image-}
    mkdir -p "$modules"
    find kernel \( -name 'virtio*.ko*' -o -name '*failover.ko*' \) -exec cp -t "$modules" {} +
    mv kernel/boot/vmlinuz-* vmlinuz
    rm -r kernel "$package"_*.deb
fi

rm -rf root/java
"${JAVA_HOME:+$JAVA_HOME/bin/}jlink" --add-modules jdk.management,java.naming,java.xml,jdk.httpserver,jdk.net,jdk.unsupported --output root/java
root/java/bin/java -Xshare:dump >/dev/null # with this archive of classes, Java starts faster
install -D "$(command -v busybox)" root/bin/busybox
# ldd fails for a static BusyBox, which needs no libraries.
{ ldd root/bin/busybox root/java/lib/{,server/}*.so 2>/dev/null || true; } |
    grep -oP '\s\K(/usr)?/lib\S+' | sort -u | xargs cp --dereference --parents -t root

install /dev/stdin root/init <<'END'
#!/bin/busybox sh
set -e
/bin/busybox --install -s /bin
mkdir -p /dev /proc /tmp /disk
mount -t devtmpfs none /dev
mount -t proc none /proc
depmod
modprobe -a virtio_pci virtio_blk virtio_net
ip link set lo up
ip link set eth0 up
ip address add 10.0.2.15/24 dev eth0
mount -t ext4 /dev/vda /disk
/java/bin/java -Xmx512m -XX:+UseG1GC -XX:TieredStopAtLevel=1 -cp /node/mutant:/node/ringleader.jar \
    io.ringleader.cli.Main serve --config /node/cluster.toml --node 1
END
(cd root && find . | busybox cpio -o -H newc) >initramfs
