# shellcheck shell=bash
# Three machines in systemd-nspawn, with the addresses 10.0.0.1 to 10.0.0.3. The caller has its own namespaces for mounts and the
# network, and its own directory $WORK. Each machine sees $WORK/packages as /packages.
MACHINES=(1 2 3)
PATIENCE_SECONDS=300
# systemd-nspawn ends with this code if the machine reboots.
EXIT_REBOOT=133

# Repeats a command until it succeeds.
await() {
    local deadline=$((SECONDS + PATIENCE_SECONDS))
    until "$@" &>"$WORK/await.log"; do
        if ((SECONDS > deadline)); then
            echo "This has not succeeded within $PATIENCE_SECONDS s: $*"
            cat "$WORK/await.log"
            return 1
        fi
        sleep 2
    done
}

# Prints the pid of a machine's systemd, as the host sees it.
init_of() { pgrep -x systemd -P "$(pgrep -d, -P "$(<"$WORK/$1/pid")")"; }

# on MACHINE COMMANDS
on() {
    local init
    init=$(init_of "$1") &&
        timeout "$PATIENCE_SECONDS" nsenter -t "$init" -a env -i PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive bash -c "$2"
}

on_all() {
    local machine
    for machine in "${MACHINES[@]}"; do
        on "$machine" "$1" || return
    done
}

has_booted() { [[ $(on "$1" 'systemctl is-system-running') =~ ^(running|degraded)$ ]]; }

# Prints the control groups of a machine: one in each hierarchy that systemd uses, below the group of this script.
groups_of() {
    local unified
    unified=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || true
    sed -n -e 's|^[0-9]*:name=systemd:|/sys/fs/cgroup/systemd|p' -e "${unified:+s|^0::|$unified|p}" /proc/$$/cgroup |
        sed "s|/*\$|/ringleader-machines-$$-$1|"
}

# enter_groups MACHINE NAME
enter_groups() {
    local group
    for group in $(groups_of "$1"); do
        mkdir -p "$group/$2"
        echo "$BASHPID" >"$group/$2/cgroup.procs"
    done
}

# Runs a machine until it is killed. Each boot gets new control groups, because systemd leaves its own groups behind.
run_machine() {
    local boot code=$EXIT_REBOOT
    enter_groups "$1" loop
    for ((boot = 1; code == EXIT_REBOOT; boot++)); do
        code=0
        (
            enter_groups "$1" "boot-$boot"
            exec systemd-nspawn --quiet --boot --directory="$WORK/$1/root" --machine="m$1" --register=no --keep-unit --link-journal=no \
                --resolv-conf=off --timezone=off --console=passive --network-namespace-path="/run/netns/m$1" \
                --bind-ro="$WORK/packages:/packages"
        ) || code=$?
    done
}

# The argument is a directory with Debian. The machines do not change it.
boot_machines() {
    local machine home
    mount -t tmpfs tmpfs /run # for the files of "ip netns" and systemd-nspawn
    ip link add hub up type bridge
    for machine in "${MACHINES[@]}"; do
        home=$WORK/$machine
        mkdir -p "$home"/{upper,work,root}
        mount -t overlay overlay -o "lowerdir=$1,upperdir=$home/upper,workdir=$home/work" "$home/root"
        ip netns add "m$machine"
        ip link add "v$machine" master hub up type veth peer name eth0 netns "m$machine"
        ip -n "m$machine" address add "10.0.0.$machine/24" dev eth0
        ip -n "m$machine" link set eth0 up
        ip -n "m$machine" link set lo up
        run_machine "$machine" </dev/null &>"$home/log" &
        echo $! >"$home/pid"
        disown
    done
    for machine in "${MACHINES[@]}"; do
        await has_booted "$machine" || { cat "$WORK/$machine/log" && return 1; }
    done
}

# Kills the processes in a control group and below it, and deletes these groups. Fails while a process is left.
remove_group() {
    [[ -d $1 ]] || return 0
    grep -rh --include=cgroup.procs '^[1-9]' "$1" | xargs --no-run-if-empty kill -9
    find "$1" -depth -type d -delete
}

remove_machines() {
    local machine group
    for machine in "${MACHINES[@]}"; do
        for group in $(groups_of "$machine"); do
            await remove_group "$group"
        done
        ! mountpoint -q "$WORK/$machine/root" || umount "$WORK/$machine/root"
    done
    rm -rf --one-file-system "$WORK"
}
