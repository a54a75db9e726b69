#!/bin/sh
# Builds the packages raft and driver as a library of its own: ringleader-raft.jar, its sources, its Javadoc and its pom.
# Usage, in the root of the project: library.sh DIRECTORY
set -eu
out=${1:?name the directory for the jars}
package=io/ringleader/raft driver=io/ringleader/driver
version=$(sed -n 's|^  <version>\(.*\)</version>$|\1|p' pom.xml)
quick=-J-XX:TieredStopAtLevel=1 # these short runs are faster without the optimising compiler
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$out" "$work/classes/META-INF"

# The compiler sees no other package of the project, and no module but java.base.
javac $quick --release 17 --limit-modules java.base -cp "$work/classes" -encoding UTF-8 -g -parameters \
    -Xlint:all -Werror -d "$work/classes" src/main/java/$package/*.java src/main/java/$driver/*.java
cp LICENSE src/main/java/$package/README.md "$work/classes/META-INF"

# -missing: a comment that says "Returns ..." needs no @return, and a parameter with a clear name needs no @param.
javadoc $quick -quiet -Werror -Xdoclint:all,-missing -notimestamp --release 17 -cp "$work/classes" -encoding UTF-8 \
    -docencoding UTF-8 -windowtitle "ringleader-raft $version" -d "$work/javadoc" src/main/java/$package/*.java src/main/java/$driver/*.java
jar --create --file "$out/ringleader-raft-javadoc.jar" -C "$work/javadoc" .
jar --create --file "$out/ringleader-raft-sources.jar" -C src/main/java $package -C src/main/java $driver

cat > "$out/ringleader-raft.pom" <<POM
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ringleader</groupId>
  <artifactId>ringleader-raft</artifactId>
  <version>$version</version>
  <description>The Raft algorithm of Ringleader, and a small driver with threads, files and sockets.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
</project>
POM

# The jar comes last, because make takes it as the sign that everything was built.
printf 'Automatic-Module-Name: io.ringleader.raft\nImplementation-Version: %s\n' "$version" > "$work/manifest"
jar --create --file "$out/ringleader-raft.jar" --manifest "$work/manifest" -C "$work/classes" .
