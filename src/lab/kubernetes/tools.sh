#!/usr/bin/env bash
# Installs packages of conda-forge into a directory, unless the directory has them already.
#   src/lab/kubernetes/tools.sh target/helm kubernetes-helm=4.2.0
set -euo pipefail
prefix=$(realpath -m "$1")
shift
[[ $(cat "$prefix/installed" 2>/dev/null) != "$*" ]] || exit 0
if ! installer=$(command -v micromamba || command -v conda); then
    echo "Install micromamba or conda. This test needs these packages of conda-forge: $*" >&2
    exit 1
fi
"$installer" create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$@"
echo "$*" >"$prefix/installed"
