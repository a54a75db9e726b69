#!/usr/bin/env bash
# Runs a command apart from this machine, because kubelets rearrange the machine on which they run. run.sh starts this script.
# The command gets new namespaces without a route out, control groups below those of the caller, and the directory $RIG.
# The processes, the groups and the directory end with the command.
set -euo pipefail
real=$(dirname "$(realpath "$0")")
# shellcheck source=src/lab/kubernetes/real/isolation.sh
source "$real/isolation.sh"

if [[ $1 == --inside ]]; then
    (($$ == 1))
    mount -t tmpfs -o mode=755 none /run
    protect_kernel
    exec "${@:2}"
fi

clean_up() {
    trap '' INT TERM HUP # a second Ctrl-C must not end the clean-up
    local group remaining=() deadline=$((SECONDS + 60))
    for group in $(own_groups); do
        group+=/$name
        until [[ ! -d $group ]] || find "$group" -depth -type d -delete 2>/dev/null; do
            ((SECONDS < deadline)) || { remaining+=("$group") && break; }
            xargs -r kill -KILL <"$group/cgroup.procs" 2>/dev/null || true
            sleep 0.5
        done
    done
    rm -rf --one-file-system "$RIG"
    ((${#remaining[@]})) || return 0
    echo "These control groups remain after 60 s. End their processes, and remove them with rmdir: ${remaining[*]}" >&2
    exit 1
}
name=ringleader-kubelets-$$
RIG=$(mktemp -d "$PWD/target/kubernetes/rig.XXXX")
export RIG
trap clean_up EXIT
unshare --mount "$real/images.sh" "$RIG/images" # buildah leaves mounts behind
(
    enter_group "$name"
    # On a busy machine, a new group would get as much processor time as one thread.
    echo 4096 >"$(own_groups | grep -E '^/sys/fs/cgroup/cpu[,/]')/cpu.shares"
    exec setpriv --pdeathsig KILL unshare --cgroup --net --mount --uts --ipc --pid --fork --mount-proc --kill-child "$0" --inside "$@"
)
