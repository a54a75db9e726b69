#!/usr/bin/env bash
# Lints the chart, and compares its rendered settings with every-value.toml, which ChartTest checks as a node would.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
here=src/lab/kubernetes
if ! command -v helm >/dev/null; then
    $here/tools.sh target/helm kubernetes-helm=4.2.0
    PATH=$PWD/target/helm/bin:$PATH
fi
chart=(deploy/helm --namespace db --kube-version 1.29.0)
helm lint --strict --quiet "${chart[@]}"
helm lint --strict --quiet "${chart[@]}" --values $here/every-value.yaml
helm template cache "${chart[@]}" --values $here/every-value.yaml | sed -n 's/.*--settings=//p' | base64 -d | diff $here/every-value.toml -
for mistake in nodes=2 nods=5 settings.cluster.name=shop resources.limits.memory=null; do
    if helm template cache "${chart[@]}" --set $mistake &>/dev/null; then
        echo "The schema of the chart accepts $mistake." >&2
        exit 1
    fi
done
echo "Helm accepts the chart."
