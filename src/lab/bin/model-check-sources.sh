#!/usr/bin/env bash
# Prints a hash of the sources on which the result of the model checker depends. A passing "make model-check" writes this hash into
# src/lab/model-checked.txt. The checker is deterministic, so .ci/run skips its large worlds while the hash stays the same.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
export LC_ALL=C

sha256sum src/main/java/io/ringleader/raft/*.java src/lab/java/io/ringleader/lab/{modelcheck,script,spec}/*.java \
    src/test/java/io/ringleader/lab/modelcheck/*.java | sha256sum | cut -c1-64
