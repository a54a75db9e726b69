#!/usr/bin/env bash
# Makes the images of the test from the package. An image is a directory, whose "bin" comes first on the PATH of a container.
# ringleader:next stands for the next release: it has a higher version of the protocol, so the way back closes after an upgrade.
set -euo pipefail
images=$1
install -D src/lab/kubernetes/shop.py "$images/shop-1/bin/shop"
cp -r target/package/ringleader-*/ "$images/ringleader-this"
"$images/ringleader-this/runtime/bin/java" -Xshare:dump >/dev/null # with this archive of classes, Java starts faster
cp -a "$images/ringleader-this" "$images/ringleader-next"
old=$images/ringleader-$LAST_RELEASE # it has its own jar, launcher and chart
commit=$(awk -v release="$LAST_RELEASE" '$1 == release { print $2 }' src/test/resources/releases.txt)
cp -a "$images/ringleader-this" "$old"
cp "target/releases/$commit.jar" "$old/lib/ringleader.jar"
rm -r "$old/deploy"
git archive "$commit" bin deploy/helm | tar -x -C "$old"

next=$images/ringleader-next
mkdir "$next/src"
grep -rlw NEWEST src/main/java | xargs cp -t "$next/src" # javac copies a constant into each class that uses it
sed -i 's/int NEWEST = /&1 + /' "$next/src/ClusterVersion.java"
javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$next/lib/ringleader.jar" -d "$next/classes" "$next"/src/*.java
jar --update --file "$next/lib/ringleader.jar" -C "$next/classes" .
chmod -R a+rX "$images"
