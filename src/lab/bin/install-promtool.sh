#!/usr/bin/env bash
# Installs promtool to test the alerts with, unless there is one on the PATH. The rest of Debian's Prometheus, a service, is not needed.
set -euo pipefail
if command -v promtool >/dev/null; then
    exit 0
fi
if [[ $(id -u) != 0 ]] || ! command -v apt-get >/dev/null; then
    echo "To test the alerts: apt-get install prometheus." >&2
    exit 1
fi
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
apt-get update -qq
(cd "$directory" && apt-get download -qq -o APT::Sandbox::User=root prometheus)
dpkg-deb --fsys-tarfile "$directory"/prometheus_*.deb | tar -x -C /usr/local/bin --strip-components=3 ./usr/bin/promtool
