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
helm template cache "${chart[@]}" --set order=key | grep 'ringleader serve .* --order=key"' >/dev/null
for mistake in nodes=2 order=keys nods=5 settings.cluster.name=shop resources.limits.memory=null fullnameOverride=Shop; do
    if helm template cache "${chart[@]}" --set $mistake &>/dev/null; then
        echo "The schema of the chart accepts $mistake." >&2
        exit 1
    fi
done

work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
helm create "$work/shop" >/dev/null
cp -r deploy/helm "$work/shop/charts/ringleader"
echo 'dependencies: [{ name: ringleader, version: "*", condition: ringleader.enabled }]' >>"$work/shop/Chart.yaml"
has_services() { # CHART VALUE NAMES...
    helm template shop "$1" --kube-version 1.29.0 --set "$2" | grep -A 2 '^kind: Service$' | sed -n 's/^  name: //p' | LC_ALL=C sort |
        diff <(printf '%s\n' "${@:3}") -
}
has_services deploy/helm nodes=3 shop{,-client}
has_services "$work/shop" ringleader.enabled=true,fullnameOverride=app app shop{,-client}
has_services "$work/shop" ringleader.enabled=false shop
has_services "$work/shop" ringleader.nameOverride=locks shop shop-locks{,-client}
has_services "$work/shop" ringleader.fullnameOverride=locks locks{,-client} shop
echo "Helm accepts the chart."
