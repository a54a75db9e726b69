#!/bin/sh
# Runs Maven with the given arguments. If the JDK or Maven is missing or too old, says what to install.
set -eu

refuse() {
    echo "Cannot build Ringleader: $1" >&2
    exit 1
}

javac=${JAVA_HOME:+$JAVA_HOME/bin/}javac
get_jdk="Install a JDK 25 or newer (Debian 13: apt install openjdk-25-jdk-headless), or set JAVA_HOME to one."
command -v "$javac" >/dev/null || refuse "there is no $javac. $get_jdk"
version=$("$javac" -J-XX:TieredStopAtLevel=1 -version 2>&1 | sed -n 's/^javac //p')
case $version in
    [0-9] | [0-9].* | 1[0-9] | 1[0-9][.-]* | 2[0-4] | 2[0-4][.-]*) refuse "$javac has the version $version. $get_jdk" ;;
esac

# The enforcer in pom.xml checks the version of Maven.
command -v mvn >/dev/null || refuse "there is no mvn on the PATH. Install Maven 3.10 or newer."

# Maven mostly uses one thread, and its pauses do no harm. Your own options come last, so they win. Java refuses two collectors.
case "${MAVEN_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
    *+Use*GC*) ;;
    *) export MAVEN_OPTS="-XX:+UseSerialGC -XX:InitialRAMPercentage=6 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages ${MAVEN_OPTS:-}" ;;
esac
exec mvn "$@"
