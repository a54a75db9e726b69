#!/bin/sh
# Simulates random seeds for some minutes, and shows which branches and marks of the product they do not reach.
#   src/lab/bin/sim-coverage.sh MINUTES [further options of "ringleader simulate"]
set -eu
minutes=$1
shift
version=0.8.16
out=target/sim-coverage
agent=$out/org.jacoco.agent-$version-runtime.jar
cli=$out/org.jacoco.cli-$version-nodeps.jar

for artifact in "agent:$version:jar:runtime" "cli:$version:jar:nodeps"; do
    mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
        -Dartifact="org.jacoco:org.jacoco.$artifact" -DoutputDirectory=$out
done

status=0
java @src/lab/simulator.options \
    "-javaagent:$agent=destfile=$out/jacoco.exec,append=false,includes=io.ringleader.*,excludes=*.lab.*" \
    -jar target/ringleader.jar simulate --minutes "$minutes" "$@" > $out/runs.txt || status=$?
grep -E '^[0-9]+ s: ' $out/runs.txt | tail -n 1
grep -E '^(failed|slow): ' $out/runs.txt || true

classes=target/classes/io/ringleader
java -jar $cli report $out/jacoco.exec --quiet --sourcefiles src/main/java --html $out/html --csv $out/jacoco.csv \
    --classfiles $classes/raft --classfiles $classes/store --classfiles $classes/node
awk -F , 'NR > 1 {
        split($2, name, ".")
        reached[name[3]] += $7; all[name[3]] += $6 + $7; reached["together"] += $7; all["together"] += $6 + $7
    }
    END { for (each in all) printf "%-8s %5.1f %% of %d branches\n", each, 100 * reached[each] / all[each], all[each] }' \
    $out/jacoco.csv | sort

grep -rhoP 'Marks\.reached\("\K[^"]+' src/main/java | sort -u | while read -r mark; do
    runs=$(grep -F "  mark: $mark: " $out/runs.txt | sed 's/.*: //')
    [ "${runs:-0}" -ge 5 ] || echo "in only ${runs:-0} runs: $mark"
done
echo "Every line: file://$PWD/$out/html/index.html"
exit $status
