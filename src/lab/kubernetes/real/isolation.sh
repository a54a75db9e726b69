#!/usr/bin/env bash
# Keeps the kubelets away from the kernel's settings, and from the control groups of other programs.

hierarchies() { awk -F: '{ sub("name=", "", $2); print ($2 ? $2 : "unified"), ($3 == "/" ? "" : $3) }' /proc/self/cgroup; }
own_groups() { hierarchies | sed 's#^#/sys/fs/cgroup/#; s/ //'; }

require_version_1() {
    local group
    for group in /sys/fs/cgroup/{cpu,memory,pids} $(own_groups); do
        [[ -w $group/cgroup.procs ]] && continue
        echo "Real kubelets need version 1 of control groups, but there is no writable group $group. Leave out KUBELETS=real." >&2
        return 1
    done
}

require_bridge_filter() { # without it, the rules of kube-proxy miss the packets between pods
    [[ ! -e /proc/sys/net/bridge/bridge-nf-call-iptables ]] || return 0
    echo "Real kubelets need the kernel module br_netfilter. Run \"modprobe br_netfilter\", or leave out KUBELETS=real." >&2
    return 1
}

enter_group() { # NAME: moves this shell into a new group below each of its groups
    local group file
    for group in $(own_groups); do
        mkdir -p "$group/$1"
        for file in cpuset.{cpus,mems}; do # a new cpuset has no processors
            [[ $group != /sys/fs/cgroup/cpuset* ]] || cat "$group/$file" >"$group/$1/$file"
        done
        echo $BASHPID >"$group/$1/cgroup.procs"
    done
}

mask() { # FILE TEXT
    local copy
    copy=$(mktemp -p /run)
    chmod 644 "$copy"
    echo "$2" >"$copy"
    mount --bind "$copy" "$1"
}

# For process 1 of new namespaces. Afterwards, it can change only the settings of its own network, and sees only its own groups.
protect_kernel() {
    local kind setting
    (($$ == 1))
    mount --bind -r /proc/sys /proc/sys
    mount --bind /proc/sys/net /proc/sys/net
    mount -o remount,bind,rw /proc/sys/net
    for setting in vm/{overcommit_memory=1,panic_on_oom=0} kernel/{panic=10,panic_on_oops=1} \
        kernel/keys/root_max{keys=1000000,bytes=25000000}; do
        mask "/proc/sys/${setting%=*}" "${setting#*=}" # the kubelet sets these values unless it finds them
    done
    mount --bind /dev/null /dev/kmsg

    mount -t sysfs -o ro none /mnt
    umount --lazy /sys
    mount --move /mnt /sys
    mount -t tmpfs -o mode=755 none /sys/fs/cgroup
    for kind in $(hierarchies | cut -d' ' -f1); do
        mkdir "/sys/fs/cgroup/$kind"
        case $kind in
            unified) mount -t cgroup2 none /sys/fs/cgroup/unified ;;
            systemd) mount -t cgroup -o none,name=systemd none /sys/fs/cgroup/systemd ;;
            *) mount -t cgroup -o "$kind" none "/sys/fs/cgroup/$kind" ;;
        esac
    done
}
