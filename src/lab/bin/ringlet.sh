#!/bin/sh
# Compiles Ringlet and the Raft library, and runs five nodes until Ctrl-C.
# Usage, in the root of the project: ringlet.sh DIRECTORY FIRST_PORT
set -eu
directory=$1 port=$2
case $port in
    '' | 0* | *[!0-9]* | ??????*) port=65536 ;;
esac
if [ "$port" -gt 65486 ]; then
    echo "The port is \"$2\", but must be a number from 1 to 65486. Ringlet uses this port and the next 49." >&2
    exit 2
fi
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
# Without Maven, a change of Ringlet runs within seconds.
"${bin}javac" -J-XX:TieredStopAtLevel=1 -sourcepath src/main/java -d "$directory/classes" \
    src/lab/java/io/ringleader/lab/ringlet/*.java
for id in 1 2 3 4 5; do
    echo "$id 127.0.0.1:$((port + 10 * (id - 1)))"
done >"$directory/cluster.txt"

pids=
trap 'kill $pids 2>/dev/null || true; wait' EXIT
trap 'exit 0' INT TERM
for id in 1 2 3 4 5; do
    : >"$directory/$id.log"
    set -- "${bin}java" -Xmx256m -XX:+ExitOnOutOfMemoryError -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$directory/classes" \
        io.ringleader.lab.ringlet.Ringlet "$directory/cluster.txt" $id "$directory/$id"
    "$@" >>"$directory/$id.log" 2>&1 &
    pids="$pids $!"
done
restart=$*

id=0
for pid in $pids; do
    id=$((id + 1))
    until grep -q 'serves clients' "$directory/$id.log"; do
        if ! kill -0 "$pid" 2>/dev/null; then
            cat "$directory/$id.log" >&2
            exit 1
        fi
        sleep 0.1
    done
    echo "node $id: port $((port + 10 * (id - 1))), pid $pid"
done
cat <<TEXT

Ringlet is ready. In another terminal, type the left column:

  telnet 127.0.0.1 $port
  set visits 0 0 1
  1                       STORED
  incr visits 1           2
  where visits            partition 1, nodes [3, 4, 5], leader node ...

In a third terminal, kill node 5, which has a replica of "visits". Then go on counting:

  kill -9 $pid
  incr visits 1           3

This command starts node 5 again:

  $restart

This command shows the elections. Replica 501 is the replica of partition 1 at node 5:

  tail -f $directory/*.log

Ctrl-C stops the nodes. Their data and logs stay in $directory.
TEXT
wait
