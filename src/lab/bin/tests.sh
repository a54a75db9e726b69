#!/usr/bin/env bash
# Runs a command that runs tests with Maven. Prints how many tests passed, or the command's output if it fails.
#   src/lab/bin/tests.sh mvn -q verify
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.." || exit
log=target/tests.log
mkdir -p target
rm -rf target/surefire-reports target/failsafe-reports

if ! "$@" >"$log" 2>&1; then
    cat "$log"
    exit 1
fi
cat target/*-reports/TEST-*.xml | awk -v seconds="$SECONDS" '
    /^ *<testcase / { tests++ }
    /^ *<skipped/ { skipped++ }
    END {
        printf "%d tests passed in %d min %d s", tests - skipped, seconds / 60, seconds % 60
        print skipped ? sprintf(", %d skipped.", skipped) : "."
    }'
