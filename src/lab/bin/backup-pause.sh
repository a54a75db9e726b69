#!/usr/bin/env bash
# Prints the longest wait of clients that write through the proxy of three nodes: alone, and while one backup follows the other.
# Each row has the median and the range of three runs. The argument is the length of a run in seconds.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
seconds=$1
port=${PORT:-21411}
work=$(mktemp -d target/backup.XXXX)
cluster=
load=
trap '[[ -z $load ]] || kill "$load"; [[ -z $cluster ]] || { kill "$cluster" && wait "$cluster"; } || true; rm -rf "$work"' EXIT

: > "$work/log"
bin/ringleader local --proxy --base-port "$port" --data "$work/data" >> "$work/log" 2>&1 &
cluster=$!
until grep -q 'The cluster is ready' "$work/log"; do
    kill -0 "$cluster" || { cat "$work/log" && exit 1; }
    sleep 0.2
done

bench() { bin/ringleader bench --servers "127.0.0.1:$((port + 3000))" --keys 100000 --value-bytes 100 --get-ratio 0 "$@" > /dev/null; }

back_up() {
    rm -f "$work/backup"
    nice bin/ringleader backup --config "$work/data/cluster.toml" --out "$work/backup" > /dev/null
}

# Runs a load whose writes have $2 keys each, and repeats the command $3 meanwhile. Appends the longest wait in ms to the row $1.
measure() {
    rm -f "$work/csv"
    bench --connections 8 --rate 400 --transactions "$2" --warmup-seconds 2 --seconds "$seconds" --csv "$work/csv" &
    load=$!
    while kill -0 "$load" 2> /dev/null; do $3; done
    wait "$load"
    load=
    awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) column[$i] = i }
        NR == 2 { if ($column["errors"] > 0) exit 1; printf "%.0f\n", $column["max_us"] / 1000 }' "$work/csv" >> "$work/$1"
}

bench --connections 8 --pipeline 16 --preload --warmup-seconds 0 --seconds 10
bench --connections 8 --transactions 2 --warmup-seconds 0 --seconds 10
back_up
for _ in 1 2 3; do
    measure 'sets' 1 'sleep 0.5'
    measure 'sets during backups' 1 back_up
    measure 'transactions' 2 'sleep 0.5'
    measure 'transactions during backups' 2 back_up
done
for row in sets 'sets during backups' transactions 'transactions during backups'; do
    mapfile -t millis < <(sort -n "$work/$row")
    printf '%-28s %s ms (%s–%s)\n' "$row" "${millis[1]}" "${millis[0]}" "${millis[2]}"
done
