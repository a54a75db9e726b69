#!/usr/bin/env bash
# Runs a command that runs tests with Maven. Prints its progress, and then the slowest classes, how many tests passed and which
# were skipped, or what has failed.
#   src/lab/bin/tests.sh mvn -q verify
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.." || exit
log=target/tests.log
mkdir -p target
rm -rf target/*-reports
export SKIPPED_TESTS=$PWD/target/skipped-tests.txt # the class SkippedTests writes it
[[ -n ${KEEP_SKIPPED_TESTS:-} ]] || : >"$SKIPPED_TESTS"

# Prints a line when a phase begins, and otherwise every 30 s. Maven creates the folder for the reports of a phase when it begins.
report() {
    local phase last='' next=0
    while kill -0 $$ 2>/dev/null; do
        phase="Compiling (the first run also downloads the libraries)"
        [ ! -d target/surefire-reports ] || phase="Running the unit tests"
        [ ! -d target/failsafe-reports ] || phase="Running the tests with real nodes"
        [ ! -d target/slow-reports ] || phase="Running the remaining unit tests"
        if [ "$phase" != "$last" ] || ((SECONDS >= next)); then
            printf '%2d:%02d %s%s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$phase" \
                "$(find target/*-reports -name 'TEST-*.xml' 2>/dev/null | awk 'END { if (NR) printf "; %d classes are done", NR }')"
            last=$phase next=$((SECONDS + 30))
        fi
        sleep 1
    done
}
report &
trap "kill $! 2>/dev/null" EXIT

# Prints Maven's summary of the failed tests, and the seeds of failed properties. Otherwise prints the errors of the build.
failures() {
    LC_ALL=C sed -nE '/^seed = /p; /^\[ERROR\] (Failures|Errors): *$/,/^\[ERROR\] Tests run: .*Skipped: [0-9]+$/p' "$log" | grep -a . ||
        grep -aE '^\[(ERROR|WARNING)\]' "$log" || tail -n 40 "$log"
    grep -a '^\[ERROR\] Failed to execute goal' "$log" || true # one of two Mavens may have crashed without a summary
    echo "$log has the whole output, with stack traces and logs."
}

slowest_classes() {
    echo "The ten slowest classes:"
    cat target/*-reports/TEST-*.xml 2>/dev/null |
        sed -nE 's/^<testsuite .* name="io\.ringleader\.([^"]+)".* time="([0-9]+)[^"]*".*/\2 \1/p' |
        sort -rn | awk 'NR <= 10 { printf "%5d s  %s\n", $1, $2 }'
}

if ! "$@" >"$log" 2>&1; then
    failures
    slowest_classes >>"$log"
    exit 1
fi
slowest_classes | tee -a "$log"
cat target/*-reports/TEST-*.xml | awk -v seconds="$SECONDS" '
    /^ *<testcase / { tests++ }
    /^ *<skipped/ { skipped++ }
    END { printf "%d tests passed in %d min %d s.\n", tests - skipped, seconds / 60, seconds % 60 }' || exit
sort -u "$SKIPPED_TESTS" | sed 's/^/Skipped /'
