#!/usr/bin/env bash
# Prints the longest wait of a client of the proxy while three nodes go from 16 to 32 partitions, and how long the command takes.
# Fails if the client gets an error. The arguments are the number of items, and the bytes of a value.
# Each row has the median and the range of RUNS runs, by default three.
set -euo pipefail
export LC_ALL=C
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
items=$1
value_bytes=$2
port=${PORT:-21411}
work=$(mktemp -d target/repartition.XXXX)
cluster=
command=
trap '[[ -z $command ]] || kill "$command"; stop_cluster; rm -rf "$work"' EXIT

start_cluster() {
    : > "$work/log"
    bin/ringleader local --proxy --base-port "$port" --data "$work/data" >> "$work/log" 2>&1 &
    cluster=$!
    until grep -q 'The cluster is ready' "$work/log"; do
        kill -0 "$cluster" || { cat "$work/log" && exit 1; }
        sleep 0.2
    done
}

stop_cluster() {
    [[ -z $cluster ]] || { kill "$cluster" && wait "$cluster"; } || true
    cluster=
}

ask() { # REQUEST ANSWER
    local answer='no answer'
    printf '%s\r\n' "$1" >&3
    read -r -t 60 answer <&3 && [[ $answer == "$2"$'\r' ]] && return
    echo "The client has got \"$answer\" instead of \"$2\"." >&2
    exit 1
}

# Writes a key, and reads in all partitions. Raises $longest, which is in microseconds.
probe() {
    local began=${EPOCHREALTIME/./} waited
    ask "set probe$RANDOM 0 0 1"$'\r\nx' STORED
    ask "get $(echo missing{1..300})" END
    waited=$((${EPOCHREALTIME/./} - began))
    longest=$((waited > longest ? waited : longest))
    sleep 0.02
}

measure() {
    local began longest=0
    exec 3<> "/dev/tcp/127.0.0.1/$((port + 3000))"
    for _ in {1..100}; do probe; done # Java compiles
    began=$SECONDS longest=0
    bin/ringleader repartition --config "$work/data/cluster.toml" --partitions 32 --yes > /dev/null &
    command=$!
    while kill -0 "$command" 2> /dev/null; do probe; done
    wait "$command"
    command=
    awk "BEGIN { printf \"%.2f\n\", $longest / 1e6 }" >> "$work/longest wait"
    echo $((SECONDS - began)) >> "$work/whole command"
}

for ((run = 0; run < ${RUNS:-3}; run++)); do
    start_cluster
    bin/ringleader bench --servers "127.0.0.1:$port" --keys "$items" --value-bytes "$value_bytes" --pipeline 16 --preload \
        --warmup-seconds 0 --seconds 1 > /dev/null
    measure
    stop_cluster
    rm -rf "$work/data"
done
for row in 'longest wait' 'whole command'; do
    mapfile -t seconds < <(sort -n "$work/$row")
    printf '%-14s %s s (%s–%s)\n' "$row" "${seconds[${#seconds[@]} / 2]}" "${seconds[0]}" "${seconds[-1]}"
done
