#!/usr/bin/env bash
# How cases.sh reaches into real pods, and the cases that test what a real kubelet does.
# shellcheck disable=SC2154,SC2317,SC2329 # cases.sh sets the variables, and calls the cases by their names

in_pod() { timeout 600 kubectl -n "${1%%.*}" exec "${1#*.}" -- "${@:2}"; } # NAMESPACE.POD COMMAND...
pid_of() { # NAMESPACE.POD
    local id processes
    id=$(kubectl -n "${1%%.*}" get pod "${1#*.}" -o 'jsonpath={.status.containerStatuses[0].containerID}')
    processes=$(cat /sys/fs/cgroup/pids/machine-*/kubepods/*/*/"${id#*//}"/cgroup.procs)
    pgrep -x java | grep -Fx -m 1 "$processes"
}
power_off() { # MACHINE; the links go down first, because the end of a process would close its connections
    local pid
    pid=$(<"$1/pid")
    # shellcheck disable=SC2016 # the machine's shell expands the variable
    nsenter --target "$pid" --mount sh -ec 'for pod in /run/netns/*; do nsenter --net=$pod ip link set eth0 down; done'
    kill -KILL "$pid"
}
leads() { [[ $(grep -o 'Leads [0-9]*' "$LOGS/db.$1" | tail -n 1) == 'Leads '[1-9]* ]]; } # POD; the client would not notice a lost follower

case_deleted_pod() { within 200 leads cache-1 && kubectl delete pod cache-1 && within 400 in_step; }
has_restarted() { [[ $(node_restarts) != "$before" ]]; }
case_hung_node() { # the probe waits for a minute, and the kubelet then for 30 s
    before=$(node_restarts)
    within 200 leads cache-1
    kill_process db.cache-1 STOP
    within 200 has_restarted
    within 400 in_step
}
case_power_loss() {
    machine=$(other_machine) before=$(ring)
    within 200 leads "$(kubectl get pods -l "$nodes" --field-selector "spec.nodeName=$machine" -o 'jsonpath={.items[0].metadata.name}')"
    power_off "$machine"
    kubectl wait node "$machine" --for condition=ready=unknown --timeout 200s
    within 60 has_counted "$EPOCHSECONDS" 64
    "$here/real/machine.sh" "$machine" &
    within 400 in_step
    kubectl wait pod -l "$nodes" --for condition=ready --timeout 400s
    [[ $(ring) == "$before" ]]
}
