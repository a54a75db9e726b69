#!/usr/bin/env bash
# Runs the linters and checks docs/play.html, while the other processor builds the jars of these earlier commits. The tests then
# use the classes that the linter has compiled.
#   src/lab/bin/prepare.sh 10d76508 04735056
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

# These builds download nothing, because two Mavens must not write the same file. If a build fails here, its test builds the
# release later.
build_releases() {
    for commit; do
        MVN="src/lab/bin/mvn.sh -q -B --offline" src/lab/bin/release-jar.sh "$commit" &>/dev/null || true
    done
}

build_play() {
    make --no-print-directory play
    if ! cmp -s target/play/index.html docs/play.html; then
        echo 'docs/play.html is out of date. Run "make play-copy", and commit the page.' >&2
        exit 1
    fi
}

# This build compiles nothing. It downloads the libraries of the profile "play", because Maven compiles everything again after it
# has downloaded a library.
src/lab/bin/mvn.sh -q -B -Pplay -Dmaven.main.skip=true compile
# The build of the first release downloads the plugins and libraries that all releases need.
((!$#)) || src/lab/bin/release-jar.sh "$1" >/dev/null || true
build_releases "$@" &
releases=$!
make --no-print-directory lint-scripts lint-chart &
linters=$!
# The page comes first, because its profile has other libraries, and Maven compiles everything again after such a change.
build_play
make --no-print-directory lint-java
wait "$linters"
wait "$releases"
echo "The preparation took $SECONDS s."
