#!/usr/bin/env bash
# Prints the peak resident memory of memcached and of a single node with the same -m, while 200 clients overfill the cache.
# Each row has the median and the range of three runs. Arguments: seconds of load, then the values of -m.
# OLD is the directory of another build, with its bin/ringleader, which then gets a row, too.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
seconds=$1
shift
port=${PORT:-21411}
work=$(mktemp -d)
pid=
trap '[[ -z $pid ]] || kill -9 "$pid"; rm -rf "$work"' EXIT

# Starts a server with the remaining arguments, loads it with keys for three times $1 MiB, and notes its peak.
measure() {
    local mib=$1
    shift
    "$@" -m "$mib" -l 127.0.0.1 -p "$port" -u "$(id -un)" > "$work/log" 2>&1 &
    pid=$!
    until (exec 3<> "/dev/tcp/127.0.0.1/$port") 2> /dev/null; do
        kill -0 "$pid" || { cat "$work/log" && exit 1; }
        sleep 0.1
    done
    bin/ringleader bench --servers "127.0.0.1:$port" --connections 200 --keys $((mib * 300)) --value-bytes 100-20000 \
        --get-ratio 0.5 --preload --warmup-seconds 0 --seconds "$seconds" > "$work/bench"
    awk '/^VmHWM/ { print int($2 / 1024) }' "/proc/$pid/status" >> "$work/peaks"
    kill "$pid"
    wait "$pid" || true
    pid=
    rm -rf "$work/data"
}

row() {
    : > "$work/peaks"
    for _ in 1 2 3; do
        measure "$@"
    done
    mapfile -t peaks < <(sort -n "$work/peaks")
    printf -- '-m %-5s %5d MiB (%d–%d)  %s\n' "$1" "${peaks[1]}" "${peaks[0]}" "${peaks[2]}" "$2"
}

for mib; do
    row "$mib" memcached
    [[ -z ${OLD:-} ]] || row "$mib" "$OLD/bin/ringleader" serve --cache-prefix '' --data "$work/data"
    row "$mib" bin/ringleader serve --cache-prefix '' --data "$work/data"
done
