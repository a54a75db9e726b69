#!/bin/sh
# Compiles the replicated counter against ringleader-raft.jar alone, and runs three replicas until Ctrl-C.
# Usage, in the root of the project: example.sh JAR DIRECTORY FIRST_PORT
set -eu
jar=$1 directory=$2 port=$3
case $port in
    '' | 0* | *[!0-9]* | ??????*) port=65536 ;;
esac
if [ "$port" -gt 65530 ]; then
    echo "The port is \"$3\", but must be a number from 1 to 65530. The example uses this port and the next five." >&2
    exit 2
fi
javac -cp "$jar" -d "$directory/classes" src/lab/java/io/ringleader/lab/example/*.java

pids=
trap 'kill $pids 2>/dev/null || true; wait; exit 0' INT TERM
echo "Ctrl-C stops the replicas; their data stays in $directory. Kill one, and start it again with its command:"
for id in 1 2 3; do
    set -- java -cp "$jar:$directory/classes" io.ringleader.lab.example.CounterServer \
        $id "$directory/$id" $((port + id - 1)) $((port + 3)) $((port + 4)) $((port + 5))
    "$@" &
    pids="$pids $!"
    printf '\n  replica %s, port %s, pid %s\n  %s\n' $id $((port + id - 1)) $! "$*"
done
cat <<TEXT

Add to the counter and read it. Only the leader adds; the others answer NOT_LEADER and the id of the leader:

  bash -c 'for p in $port $((port + 1)) $((port + 2)); do exec 3<>/dev/tcp/127.0.0.1/\$p; printf "add 5\\nget\\n" >&3; head -2 <&3; done'

TEXT
status=0
for pid in $pids; do
    wait "$pid" || status=1
done
exit $status
