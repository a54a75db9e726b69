#!/usr/bin/env bash
# Prints how long a restore into three new nodes takes, and for how long a client of the proxy then waits while the cluster goes
# from 16 to 32 partitions. Each row has the median and the range of three runs. The argument is the number of items of 1,000 bytes.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
items=$1
port=${PORT:-21411}
work=$(mktemp -d target/repartition.XXXX)
config=$work/data/cluster.toml
cluster=
prober=
trap '[[ -z $prober ]] || kill "$prober"; stop_cluster; rm -rf "$work"' EXIT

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
    rm -rf "$work/data"
}

# Succeeds if the proxy answers a get that needs all partitions.
serves() (
    exec 2> /dev/null
    exec 3<> "/dev/tcp/127.0.0.1/$((port + 3000))" || exit
    printf 'get %s\r\n' "$(echo missing{1..300})" >&3
    read -r -t 10 answer <&3 && [[ $answer == END* ]]
)

# Prints the seconds since $1.
since() { awk "BEGIN { printf \"%.1f\n\", $(date +%s.%N) - $1 }"; }

measure_pause() {
    local served
    while serves; do
        served=$(date +%s.%N)
        sleep 0.1
    done
    until serves; do sleep 0.1; done
    since "$served"
}

start_cluster
bin/ringleader bench --servers "127.0.0.1:$port" --keys "$items" --value-bytes 1000 --pipeline 16 --preload --warmup-seconds 0 \
    --seconds 1 > /dev/null
bin/ringleader backup --config "$config" --out "$work/backup"
stop_cluster
for _ in 1 2 3; do
    start_cluster
    began=$(date +%s.%N)
    bin/ringleader restore "$work/backup" --config "$config" --old-is-gone > /dev/null
    since "$began" >> "$work/restore"
    measure_pause >> "$work/repartition" &
    prober=$!
    bin/ringleader repartition --config "$config" --partitions 32 --yes | grep 'will be closed'
    wait "$prober"
    prober=
    stop_cluster
done
for row in restore repartition; do
    mapfile -t seconds < <(sort -n "$work/$row")
    printf '%-12s %s s (%s–%s)\n' "$row" "${seconds[1]}" "${seconds[0]}" "${seconds[2]}"
done
