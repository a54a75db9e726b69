#!/usr/bin/env bash
# Makes the jar of an earlier commit from the git history, unless it is there already, and prints its path.
#   src/lab/bin/release-jar.sh 10d76508
# If the history does not have the commit, it says so on standard error and ends with 3.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
commit=$1
jar=target/releases/$commit.jar
if [ -e "$jar" ]; then
    echo "$jar"
    exit
fi

missing() {
    echo "There is no jar of commit $commit: $1" >&2
    exit 3
}
command -v git >/dev/null || missing "git is not installed."
[ -e .git ] || missing "these sources have no git history. Take them from a clone, not from a tarball."
found=$(git cat-file -t "$commit" 2>&1) || case $(git rev-parse --is-shallow-repository 2>&1) in
    true) missing "this clone is shallow. \"git fetch --unshallow\" gets the rest of the history." ;;
    *) missing "git says \"${found//$'\n'/ }\"." ;;
esac

mkdir -p target/releases
sources=$(mktemp -d "target/releases/$commit.XXXX")
trap 'rm -rf "$sources"' EXIT
git archive "$commit" pom.xml src/main src/lab | tar -x -C "$sources"
# pom.xml names the packages of src/lab that the jar has, and the build runs "packaging". Compiling the other packages would waste time.
packed=$(sed -n 's#.*<exclude>%regex\[io/ringleader/lab/(?!(\([a-z|]*\)).*#\1#p' "$sources/pom.xml")
for package in "$sources"/src/lab/java/io/ringleader/lab/*/; do
    [[ $package =~ /($packed|packaging)/$ ]] || rm -r "$package"
done
${MVN:-src/lab/bin/mvn.sh -q -B} -f "$sources/pom.xml" -Dmaven.test.skip=true package >&2
mv "$sources/target/ringleader.jar" "$jar"
echo "$jar"
