#!/usr/bin/env bash
# Installs programs that tests need, unless they are there: all of them, or those that you name. Installing needs root and apt-get.
# Node.js is only checked, because the package of Debian is too old.
#   src/lab/bin/install.sh memcached chromium
set -euo pipefail
(($#)) || set -- memcached promtool chromium node ip pymemcache python-memcached php dalli lintian cc haproxy openssl telnet

has() { command -v "$@" >/dev/null; }
packages=()
for name; do
    case $name in
        memcached) [[ -n ${MEMCACHED:-} ]] || has memcached || packages+=(memcached) ;;
        promtool) has promtool || packages+=(prometheus) ;;
        chromium) [[ -n ${CHROMIUM:-} ]] || has chromium chromium-browser google-chrome || packages+=(chromium fonts-dejavu-core) ;;
        node)
            [[ $(node --version 2>/dev/null) =~ ^v(2[6-9]|[3-9][0-9]) ]] || { echo "Put Node.js 26 or newer on the PATH." >&2 && exit 1; }
            ;;
        ip) has ip || packages+=(iproute2) ;;
        pymemcache) /usr/bin/python3 -c 'import pymemcache' 2>/dev/null || packages+=(python3-pymemcache) ;;
        python-memcached) /usr/bin/python3 -c 'import memcache' 2>/dev/null || packages+=(python3-memcache) ;;
        php) php --ri memcached &>/dev/null || packages+=(php-cli php-memcached) ;;
        dalli) ruby -rdalli -e '' 2>/dev/null || packages+=(ruby ruby-dalli) ;;
        phpcs) has phpcs || packages+=(php-codesniffer) ;;
        cc) { has cc && [[ -e /usr/include/stdio.h ]]; } || packages+=(gcc libc6-dev) ;;
        nft) has nft || packages+=(nftables) ;;
        cni) [[ -x /usr/lib/cni/bridge ]] || packages+=(containernetworking-plugins) ;;
        etcd) has etcd || packages+=(etcd-server) ;;
        qemu) has qemu-system-x86_64 || packages+=(qemu-system-x86) ;;
        e2fsprogs) has /sbin/debugfs || packages+=(e2fsprogs) ;;
        systemd-nspawn) has systemd-nspawn || packages+=(systemd-container) ;;
        *) has "$name" || packages+=("$name") ;;
    esac
done
((${#packages[@]})) || exit 0
if ((EUID != 0)) || ! has apt-get; then
    echo "Some programs are missing. On Debian, run as root: apt-get install ${packages[*]}" >&2
    exit 1
fi

# Without this file, the packages would start their servers.
policy=/usr/sbin/policy-rc.d
if [[ ! -e $policy ]]; then
    trap 'rm -f $policy' EXIT
    printf '#!/bin/sh\nexit 101\n' >$policy
    chmod +x $policy
fi
apt-get update -qq || true # a broken source of other packages does not matter
DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 install -y -qq --no-install-recommends "${packages[@]}" >/dev/null
# The new package has enabled its service for each boot. Removing the link disables the service, even on a machine without systemctl.
[[ " ${packages[*]} " != *" containerd "* ]] || rm -f /etc/systemd/system/multi-user.target.wants/containerd.service
