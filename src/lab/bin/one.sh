#!/usr/bin/env bash
# Compiles the changed sources into target/one, without the linter, and runs the named tests. Without a name, it only compiles.
#   src/lab/bin/one.sh RouterTest 'ClusterTest#aSetAtOneNodeIsReadAtEveryOther'
# TEST_OPTS has more flags for the Java that runs the tests.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
out=target/one
jdk=${JAVA_HOME:+$JAVA_HOME/bin/}
mkdir -p $out/classes $out/test-classes

if ! cmp -s pom.xml $out/pom.xml; then
    src/lab/bin/mvn.sh -q -B org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath -Dmdep.outputFile=$out/libraries
    cp pom.xml $out/pom.xml
fi

# A source is stale if it has changed, or if it names a class that has changed, because javac copies constants and signatures.
# The list survives a failed compilation.
touch $out/sums $out/stale
find src/*/java -name '*.java' ! -name package-info.java -exec sha1sum {} + | sort >$out/sums.new
comm -3 $out/sums $out/sums.new | awk '{ print $2 }' >$out/changed
sed 's|.*/||; s|\.java$||' $out/changed | { grep -rlwF --file=- --include='*.java' src/{main,lab,test}/java || true; } |
    sort -u -o $out/stale - $out/changed $out/stale
mv $out/sums.new $out/sums

# Compiles the stale sources of some roots into a folder.
compile() {
    local roots=$1 classes=$out/$2 source class sources=() old=()
    while read -r source; do
        class=$classes/${source#src/*/java/}
        old+=("${class%.java}.class" "${class%.java}"\$*.class)
        [[ ! -e $source ]] || sources+=("$source")
    done < <(grep -E "^src/($roots)/" $out/stale)
    rm -f "${old[@]}"
    if ((${#sources[@]})); then
        "${jdk}javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -J-Xms768m --release 25 -g -parameters -proc:none \
            -XDstringConcat=inline -cp "$classes:$out/classes:$(<$out/libraries)" -d "$classes" "${sources[@]}"
    fi
    sed -i -E "\\#^src/($roots)/#d" $out/stale
}
compile 'main|lab' classes
compile test test-classes
cp -ru src/main/resources/. src/lab/resources/. $out/classes
cp -ru src/test/resources/. $out/test-classes
(($#)) || exit 0

read -ra options <<<"${TEST_OPTS:-}"
exec "${jdk}java" -ea -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dringleader.audit=true -Djqwik.database=$out/jqwik-database \
    -Dringleader.jar="$PWD/target/ringleader.jar" "${options[@]}" \
    -cp "$out/test-classes:$out/classes:$(tr : '\n' <$out/libraries | grep -v /org/teavm/ | paste -sd:)" io.ringleader.RunByName "$@"
