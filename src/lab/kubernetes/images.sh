#!/usr/bin/env bash
# Makes the images of the test from the package. An image is a directory, whose "bin" comes first on the PATH of a container.
# ringleader:next stands for the next release: it has a higher version of the protocol, so the way back closes after an upgrade.
set -euo pipefail
images=$1
install -D src/lab/kubernetes/shop.py "$images/shop/bin/shop"
cp -r target/package/ringleader-*/ "$images/ringleader-this"
"$images/ringleader-this/runtime/bin/java" -Xshare:dump >/dev/null # with this archive of classes, Java starts faster
cp -a "$images/ringleader-this" "$images/ringleader-next"
cp -a "$images/ringleader-this" "$images/ringleader-0.10.0"
cp target/releases/91191aaa.jar "$images/ringleader-0.10.0/lib/ringleader.jar"
git archive 91191aaa bin deploy/helm --prefix old/ | tar -x -C "$images"
cp "$images/old/bin/ringleader" "$images/ringleader-0.10.0/bin/"

next=$images/ringleader-next
mkdir "$next/src"
grep -rlw NEWEST src/main/java | xargs cp -t "$next/src" # javac copies a constant into each class that uses it
sed -i 's/int NEWEST = /&1 + /' "$next/src/ClusterVersion.java"
javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$next/lib/ringleader.jar" -d "$next/classes" "$next"/src/*.java
jar --update --file "$next/lib/ringleader.jar" -C "$next/classes" .
chmod -R a+rX "$images"
