#!/usr/bin/env bash
# Runs the Debian package on three machines with a real systemd: "make test-machines". Needs root.
#   src/lab/machines/run.sh [CASE...]      the cases of cases.sh; all by default
# The machines have their own network and control groups, and leave nothing behind.
set -eu
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source src/lab/machines/rig.sh
source src/lab/machines/cases.sh

refuse() {
    echo "$1" >&2
    exit 2
}

((EUID == 0)) || refuse "This test needs root, because it boots machines with systemd-nspawn."
(($#)) || set -- "${CASES[@]}"
for name; do
    [[ $(type -t "case_$name") == function ]] || refuse "There is no case \"$name\". The cases are: ${CASES[*]}."
done
[[ $1 == install ]] || refuse 'The first case must be "install", because the other cases need its cluster.'

# The downloads need the network of the host, so they come before the namespaces.
if [[ -z ${MACHINES_SYSTEM:-} ]]; then
    src/lab/bin/install.sh systemd-nspawn ip
    MACHINES_SYSTEM=$(src/lab/machines/inputs.sh system)
    MACHINES_OLD=$(src/lab/machines/inputs.sh package "$(awk '/^[0-9]/ { last = $2 } END { print last }' src/test/resources/releases.txt)")
    export MACHINES_SYSTEM MACHINES_OLD
    exec unshare --mount --net src/lab/machines/run.sh "$@"
fi

WORK=$(mktemp -d "$PWD/target/machines/run.XXXX")
trap remove_machines EXIT
mkdir "$WORK/packages"
cp "$MACHINES_OLD" "$WORK/packages/old.deb"
cp target/package/ringleader_*.deb "$WORK/packages/new.deb"
boot_machines "$MACHINES_SYSTEM"

wrong=0
for name; do
    began=$SECONDS
    if "case_$name" &>"$WORK/case.log"; then
        echo "$name: passed in $((SECONDS - began)) s"
    else
        wrong=$((wrong + 1))
        echo "$name: WRONG"
        cat "$WORK/case.log"
        on_all 'journalctl --no-pager --lines 20 --unit "ringleader*"' || true
        [[ $name != install ]] || exit 1
    fi
done
echo "$(($# - wrong)) of $# cases passed."
((wrong == 0))
