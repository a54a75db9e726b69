#!/usr/bin/env bash
# Prints the path of the file which records that the model checker has passed with these sources and this Java. The checker is
# deterministic, so .ci/run skips its large worlds if the file exists. Only a passing run creates the file.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
export LC_ALL=C

cache=${XDG_CACHE_HOME:-$HOME/.cache}/ringleader/model-check
java=$("${JAVA_HOME:+$JAVA_HOME/bin/}java" --version)
sources=$(sha256sum src/main/java/io/ringleader/raft/*.java src/lab/java/io/ringleader/lab/{modelcheck,script,spec}/*.java \
    src/test/java/io/ringleader/lab/modelcheck/*.java)
mkdir -p "$cache"
echo "$cache/$(sha256sum <<<"$java $sources" | cut -c1-32)"
