#!/usr/bin/env bash
# The cases of cases.sh that follow the manual's steps for deploy/kubernetes.
# shellcheck disable=SC2154,SC2317,SC2329 # cases.sh sets the variables, and calls the cases by their names

use_plain() { sed 's/"db"/"plain"/' config >plain.config && export KUBECONFIG=$RIG/plain.config; }
write_manifest() { # NODES VERSION
    local original=deploy/kubernetes/ringleader.yaml id
    {
        sed '/\[\[node]]/,$d' $original
        printf '    [ring]\n    version = %d\n' "$2"
        for ((id = 1; id <= $1; id++)); do
            sed -n '/\[\[node]]/,/^$/ { p; /^$/q; }' $original | sed "s/id = 1/id = $id/; s/ringleader-0/ringleader-$((id - 1))/"
        done
        sed -n '/^---/,$p' $original
    } | sed "s/CHANGE ME/a secret for this test/; s/# allow_proxies/allow_proxies/; s/replicas: 3/replicas: $1/
        s/NAME ME/plain/; s/image: .*/image: ringleader:this/" >ringleader.yaml
}
plain_ring_has() { [[ $(in_pod plain.ringleader-0 ringleader ring "$file" | grep -c '^id = ') == "$1" ]]; }

case_plain_install() {
    use_plain
    kubectl create namespace plain
    write_manifest 3 1
    kubectl apply -f ringleader.yaml
    sed 's/NAME ME/plain/; s/image: ringleader.*/image: ringleader:this/; s/replicas: 2/replicas: 1/' deploy/kubernetes/sidecar.yaml |
        kubectl apply -f -
    within 200 grep -qs ' ok ' "$LOGS/plain.shop"
}
case_plain_five() {
    use_plain
    write_manifest 5 2
    kubectl apply -f ringleader.yaml
    within 60 test -e exec/plain.ringleader-4
    within 200 printed 'exec ringleader-4'
    plain_ring_has 5
}
case_plain_three() {
    use_plain
    write_manifest 3 3
    sed '1,/cluster.toml: |/d; /^---/,$d' ringleader.yaml >three.toml
    printed '<three.toml'
    kubectl apply -f ringleader.yaml
    printed 'delete pvc data-ringleader-3'
    plain_ring_has 3
}
case_plain_rollout() {
    use_plain
    sed -i 's/type: RollingUpdate/type: OnDelete/' ringleader.yaml
    printed 'patch statefulset ringleader'
    kubectl apply -f ringleader.yaml
    within 200 printed 'kubectl run upgrade'
    kubectl delete pod ringleader-2
    within 200 printed 'kubectl run upgrade'
    if grep -v ' ok ' "$LOGS/plain.shop"; then return 1; fi
    remove plain
}
