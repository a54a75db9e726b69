#!/usr/bin/env bash
# Installs current releases of clients below target/clients, unless they are there. Delete a folder to renew it.
#   sid     a chroot of Debian unstable; needs root. Its versions move and cannot be pinned, so CI must not use it.
#   conda   Django and pymemcache from conda-forge; needs micromamba.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
work=$PWD/target/clients
mkdir -p "$work"
status=0

install_sid() {
    local checks_age=true packages=(
        golang-github-bradfitz-gomemcache-dev
        ruby ruby-dalli ruby-actionpack
        php-cli php-memcached php-laravel-framework php-symfony-{cache,lock,rate-limiter}
        python3-{aiomcache,pymemcache,django,django-allauth,djangorestframework}
    )
    # mmdebstrap does not read the settings of this machine's apt, which may use a snapshot of the archive.
    eval "$(apt-config shell checks_age Acquire::Check-Valid-Until)"
    src/lab/bin/install.sh mmdebstrap &&
        rm -rf --one-file-system "$work/sid.new" &&
        mmdebstrap --variant=apt --format=directory --aptopt="Acquire::Check-Valid-Until \"$checks_age\"" \
            --include="${packages[*]}" sid "$work/sid.new" &&
        mv "$work/sid.new" "$work/sid"
}

if ((EUID != 0)); then
    echo "Only root can use the chroot with the current releases for PHP and Ruby." >&2
    status=1
elif [[ ! -d $work/sid ]]; then
    install_sid || status=1
fi
if [[ ! -x $work/conda/bin/django-admin ]]; then
    micromamba create -y -q -p "$work/conda" --override-channels -c conda-forge python=3.13 django=6.0.3 pymemcache=4.0.0 || status=1
fi
exit $status
