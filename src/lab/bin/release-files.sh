#!/bin/bash
# Keeps what this release writes to disk, for the tests of all later releases:
#   COMMIT.zip                the data directory of a single node with snapshots and a log, and a backup
#   COMMIT/cluster.zip        the data directories of three nodes
#   COMMIT/repartitioned.zip  the same three nodes after a repartition that has switched partition keys on
#   COMMIT/unfinished.zip     the same three nodes in a repartition that has stopped before its switch
#   COMMIT/cache.zip          the data directory of a single node that has evicted items and reused files of its log, and a backup
#   COMMIT/trash.zip          the data directory of a single node with applied settings and a flush in its trash, and its stale file
# It needs openssl.
#   make release-files
set -euo pipefail
cd "$(dirname "$0")/../../.."
commit=$(bin/ringleader version | sed 's/.*(\(.*\))/\1/')
releases=$PWD/src/test/resources/releases
to=$releases/$commit.zip
if [ -e "$to" ]; then
    echo "$to is there already. What a release has written never changes." >&2
    exit 1
fi
work=$(mktemp -d)
port=$((20000 + RANDOM % 10000))
cat >"$work/kept.toml" <<TOML
[cluster]
name = "kept"
partitions = 2
replicas = 1
[limits]
memory_bytes = 33554432
wal_max_bytes = 67108864
snapshot_log_bytes = 65536
[[node]]
id = 1
client = "127.0.0.1:$port"
peer = "127.0.0.1:$((port + 1))"
data = "data"
TOML
export RINGLEADER_JAVA_OPTS=-Xmx256m
archive() {
    "${JAVA_HOME:+$JAVA_HOME/bin/}jar" "$@"
}
bin/ringleader serve --config "$work/kept.toml" --node 1 >"$work/log" &
nodes=($!)
trap 'kill "${nodes[@]}" 2>/dev/null || true; rm -rf "$work"' EXIT

say() { # sends the text and prints the answers
    exec 3<>"/dev/tcp/127.0.0.1/$port"
    printf '%b' "$1quit\r\n" >&3
    cat <&3
    exec 3>&-
}
until bin/ringleader status --config "$work/kept.toml" >/dev/null 2>&1; do sleep 0.2; done

long=$(printf '%05000d' 0)
for i in $(seq 40); do # so much that both partitions take a snapshot
    say "set long$i 0 0 5000\r\n$long\r\n" >/dev/null
done
until say "stats raft\r\n" | grep -Eq '^STAT 0:snapshot_index [1-9]' && say "stats raft\r\n" | grep -Eq '^STAT 1:snapshot_index [1-9]'; do
    sleep 0.2
done
# in the log behind the snapshots
say "set plain 7 0 5\r\nworld\r\nset gone 0 0 1\r\nx\r\ndelete gone\r\nset counter 0 0 2\r\n41\r\nincr counter 1\r\n"
say "set later 0 2147000000 1\r\nx\r\nset stale 0 0 1\r\nx\r\nmd stale I\r\n"
transaction='add one 0 0 1\r\n1\r\nadd two 0 0 1\r\n2\r\nadd three 0 0 1\r\n3\r\n'
say "append ringleader:transaction 0 0 $(printf '%b' "$transaction" | wc -c)\r\n$transaction\r\n"

bin/ringleader backup --config "$work/kept.toml" --out "$work/kept.backup"
kill "${nodes[@]}"
wait "${nodes[@]}" || true
archive --create --no-manifest --file "$to" -C "$work" data -C "$work" kept.backup

# Three nodes store the items that EarlierItems compares. They have the same ports in each release, because their data contains
# the ports. Killed nodes leave a log without an end.
cluster=$work/cluster
mkdir -p "$cluster" "$releases/$commit"
(cd "$cluster" && archive --extract --file "$releases/27d0ef0/cluster.zip" cluster.toml items.json)
start_cluster() {
    nodes=()
    for id in 1 2 3; do
        bin/ringleader serve --config "$cluster/cluster.toml" --node $id >"$work/log$id" &
        nodes+=($!)
    done
    until bin/ringleader status --config "$cluster/cluster.toml" >/dev/null 2>&1; do sleep 0.2; done
}
start_cluster
while read -r key && read -r flags && read -r exptime && read -r value && read -r _; do
    key=${key#\"} value=${value//\"/}
    base64 -d <<<"$value" >"$work/value"
    printf 'set %s %s %s %s\r\n' "${key%\": [}" "${flags%,}" "${exptime%,}" "$(stat -c %s "$work/value")"
    cat "$work/value"
    printf '\r\n'
done < <(tail -n +2 "$cluster/items.json") >"$work/items"
printf 'set gone 0 0 1\r\nx\r\ndelete gone\r\nquit\r\n' >>"$work/items"
exec 3<>/dev/tcp/127.0.0.1/27601
cat "$work/items" >&3
test "$(grep -c STORED <&3)" = 601
kill -KILL "${nodes[@]}"
wait "${nodes[@]}" 2>/dev/null || true
archive --create --no-manifest --file "$releases/$commit/cluster.zip" -C "$cluster" .

# The cluster goes from 4 to 8 partitions, and keeps its old files. Then a transaction with a name writes into the new log.
start_cluster
bin/ringleader repartition --config "$cluster/cluster.toml" --partitions 8 --partition-keys --yes
transaction='once order:{17} 0\r\nset cart:{17} 0 0 4\r\nfull\r\nset name:{17} 0 0 3\r\nann\r\n'
port=27601 say "append ringleader:transaction 0 0 $(printf '%b' "$transaction" | wc -c)\r\n$transaction\r\n" | grep ^STORED
kill -KILL "${nodes[@]}"
wait "${nodes[@]}" 2>/dev/null || true
archive --create --no-manifest --file "$releases/$commit/repartitioned.zip" -C "$cluster" .

# The first cluster gets the steps of "ringleader repartition", except for the switch.
rm -r "$cluster"/node?
(cd "$cluster" && archive --extract --file "$releases/$commit/cluster.zip")
start_cluster
cluster_id=$((16#$(port=27601 say "stats settings\r\n" | sed -n 's/^STAT cluster_id \(.*\)\r/\1/p')))
order() { # NODE STEP OPERAND: repeats the step until the node has done it, and prints the first number of the answer
    local text="$2 $cluster_id 1 8 false $3" proof
    proof=$(printf 'earlier\0%s' "$text" | openssl dgst -sha256 -hmac 'repartition ' -r)
    until port=2760$1 say "repartition $text ${proof%% *}\r\n" | grep ^OK; do sleep 0.2; done | tr -d '\r' | awk '{ print $2 }'
}
order 1 close "$(order 1 check 0)"
last_cas=$(for id in 1 2 3; do order $id drain 0; done | sort -n | tail -n 1)
for id in 1 2 3; do order $id cut "$last_cas"; done
kill -KILL "${nodes[@]}"
wait "${nodes[@]}" 2>/dev/null || true
archive --create --no-manifest --file "$releases/$commit/unfinished.zip" -C "$cluster" .

# A node gets many more cached items than its memory holds. It continues until a segment of its log reuses the
# file of an earlier segment, and so has old records behind its end. EarlierReleasesTest checks that the archive has all this.
cache=$work/cache
mkdir "$cache"
sed 's/^memory_bytes.*/memory_bytes = 4194304/; s/^snapshot_log_bytes.*/snapshot_log_bytes = 1048576/' "$work/kept.toml" >"$cache/kept.toml"
printf '[cache]\nprefixes = ["page:"]\n' >>"$cache/kept.toml"
bin/ringleader serve --config "$cache/kept.toml" --node 1 >"$work/log" &
nodes=($!)
until bin/ringleader status --config "$cache/kept.toml" >/dev/null 2>&1; do sleep 0.2; done
say "set plain 7 0 5\r\nworld\r\n"
page=$(printf '%050000d' 0)
pages=0
store_pages() {
    for _ in $(seq "$1"); do
        say "set page:$((++pages)) 0 0 50000\r\n$page\r\n" >/dev/null
    done
}
for number in $(seq 4 30); do
    segment=$cache/data/wal/$(printf %016x "$number").log
    until [ -e "$segment" ]; do store_pages 10; done
    if tail -c 500000 "$segment" | grep -a page: >/dev/null; then break; fi # a new file ends with zeros
done
store_pages 30
say "set page:last 0 0 4\r\nlast\r\n"
bin/ringleader backup --config "$cache/kept.toml" --out "$cache/kept.backup"
kill -KILL "${nodes[@]}"
wait "${nodes[@]}" 2>/dev/null || true
archive --create --no-manifest --file "$releases/$commit/cache.zip" -C "$cache" data -C "$cache" kept.backup

# A node gets a flush, which snapshots move into the trash. Then "apply" protects the sessions, but the node's file stays as it was.
trash=$work/trash
mkdir "$trash"
{ cat "$work/kept.toml" && printf '[cache]\nprefixes = ["page:"]\n'; } >"$trash/kept.toml"
{ cat "$trash/kept.toml" && printf 'keep = ["page:session:"]\n'; } | sed '/^replicas/a flush_only_caches = true' >"$work/applied.toml"
bin/ringleader serve --config "$trash/kept.toml" --node 1 >"$work/log" &
nodes=($!)
until bin/ringleader status --config "$trash/kept.toml" >/dev/null 2>&1; do sleep 0.2; done
for i in $(seq 10); do say "set flushed$i 0 0 1\r\nx\r\n" >/dev/null; done
say "flush_all\r\n"
until say "stats\r\n" | grep '^STAT trash_flushed 2' >/dev/null; do store_pages 1; done
bin/ringleader apply "$work/applied.toml"
say "set page:session:1 0 0 4\r\nkept\r\n"
kill "${nodes[@]}"
wait "${nodes[@]}" || true
archive --create --no-manifest --file "$releases/$commit/trash.zip" -C "$trash" .
ls -l "$to" "$releases/$commit"/*.zip
