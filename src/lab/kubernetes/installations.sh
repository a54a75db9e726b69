#!/usr/bin/env bash
# The cases of cases.sh that install another cluster, each in its own namespace.
# shellcheck disable=SC2154,SC2317,SC2329 # cases.sh sets the variables, and calls the cases by their names

small_values() { printf '%s\n' 'image: { tag: this }' 'partitions: 4' "$@" >cache.yaml; }
remove() { kubectl -n "$1" delete statefulsets,deployments --all && crash -n "$1" --all && kubectl delete namespace "$1" --wait=false; }
objects() { kubectl -n "$1" get statefulsets,services,pvc -o 'jsonpath={..metadata.uid}'; }
add_machine() { # to zone a
    kubectl create -f - <<END
apiVersion: v1
kind: Node
metadata: { name: $1, labels: { kubernetes.io/hostname: $1, topology.kubernetes.io/zone: zone-a } }
spec: { taints: [{ key: extra, effect: NoSchedule }] }
status: { capacity: { cpu: 16, memory: 64Gi, pods: 110 }, conditions: [{ type: Ready, status: "True" }] }
END
}

case_two_in_one_zone() { # with Helm 3, and with the ids that OpenShift would choose
    add_machine machine-d
    kubectl cordon machine-c
    small_values 'tolerations: [{ key: extra }]' 'podSecurityContext: { runAsUser: 1000680000, runAsGroup: null, fsGroup: 1000680000 }'
    PATH=$helm3:$PATH printed 'helm upgrade --install' staging
    kubectl uncordon machine-c
    grep 'WARN.*One zone holds a majority' "$LOGS/staging.controller"
}
cancel() { # NAMESPACE; no machine has the mistyped label
    before=$(kubectl -n "$1" get pods -l "$nodes" -o 'jsonpath={..uid}')
    if helm upgrade cache "$chart" -n "$1" --reuse-values --set nodeSelector.disk=sdd --wait --timeout 10s; then return 1; fi
    [[ $(kubectl -n "$1" get statefulset cache -o 'jsonpath={..nodeSelector.disk}') == sdd ]]
    printed 'helm rollback' "$1"
    [[ -z $(kubectl -n "$1" get statefulset cache -o 'jsonpath={..nodeSelector}') ]]
    [[ $(kubectl -n "$1" get pods -l "$nodes" -o 'jsonpath={..uid}') == "$before" ]]
}
case_cancel() {
    PATH=$helm3:$PATH cancel staging
    [[ ${TOOL:-} == kubectl ]] || cancel db
}
case_all_in_one_zone() { # the pod in zone b moves to zone a
    add_machine machine-e
    pod=$(kubectl -n staging get pods -l "$nodes" --field-selector spec.nodeName=machine-b -o 'jsonpath={..metadata.name}')
    kubectl cordon machine-{b,c}
    kubectl -n staging delete pvc "data-$pod" --wait=false
    crash -n staging "$pod"
    within 100 kubectl -n staging wait pod "$pod" --for 'jsonpath={.spec.nodeName}=machine-e' --timeout 5s
    kubectl uncordon machine-{b,c}
    [[ $(next_verdict) == *'One zone holds a majority'* ]]
    kubectl label node machine-{b,c} topology.kubernetes.io/zone-
    verdict=$(next_verdict)
    for letter in b c; do kubectl label node machine-$letter topology.kubernetes.io/zone=zone-$letter; done
    [[ $verdict == *Done* && $verdict != *majority* ]]
    remove staging
}
next_verdict() {
    kubectl -n staging rollout restart deployment cache-controller >&2
    kubectl -n staging rollout status deployment cache-controller --timeout 400s >&2
    grep Done "$LOGS/staging.controller" | tail -n 1
}

install_with_ipv6() { # NAMESPACE; the Services of the test have IPv4 by default
    helm() { command helm "$@" | sed 's/^  ports:/  ipFamilies: [IPv6]\n&/'; }
    small_values
    printed 'helm template' "$1"
    printed 'helm install' "$1" | application "$1" shop
}
case_ipv6() {
    install_with_ipv6 six
    remove six
}
case_ipv6_first() { # a node starts while DNS still denies its name
    install_with_ipv6 dual
    touch denied.cache-2.cache.dual
    sleep "${DNS_SECONDS:-5}"
    crash -n dual cache-2
    within 200 listens_for_ipv6
    rm denied.cache-2.cache.dual
    kubectl -n dual wait pod cache-2 --for condition=ready --timeout 200s
    remove dual
}
listens_for_ipv6() { (exec 3<>"/dev/tcp/$(kubectl -n dual get pod cache-2 -o 'jsonpath={.status.podIP}')/13211"); }

make_parent() { # CHART
    rm -rf shop
    helm create shop
    rm shop/templates/NOTES.txt
    cp -r "$1" shop/charts/ringleader
    echo 'dependencies: [{ name: ringleader, version: "*", condition: ringleader.enabled }]' >>shop/Chart.yaml
}
case_dependency() { # with partition keys
    make_parent "$chart"
    helm install shop ./shop -n parent --create-namespace --render-subchart-notes --wait --timeout 900s \
        --set replicaCount=0,ringleader.enabled=true,ringleader.image.tag=this,ringleader.partitions=4 \
        --set ringleader.nameOverride=ringleader,ringleader.settings.cluster.partition_keys=true | application parent shop
    kubectl -n parent get service shop shop-ringleader
    in_pod parent.shop-ringleader-0 ringleader ring "$file" | grep 'partition_keys = true'
    remove parent
}
upgrade_from() { # RELEASE NAMESPACE: begins with the chart, the nodes and a sidecar of that release
    helm install cache "images/ringleader-$1/deploy/helm" -n "$2" --create-namespace --set "partitions=4$sizes" --wait --timeout 900s |
        application "$2" shop
    before=$(objects "$2")
    helm upgrade cache "$chart" -n "$2" --reuse-values --set image.tag=this --wait --timeout 900s
    [[ $(objects "$2") == "$before" ]]
    [[ $(kubectl -n "$2" get pods -l "$nodes" -o 'jsonpath={..spec..image}') == 'ringleader:this ringleader:this ringleader:this' ]]
    if grep -v ' ok ' "$LOGS/$2.shop"; then return 1; fi
    remove "$2"
}
case_last_release() { upgrade_from "$LAST_RELEASE" last; }
case_last_dependency() { # only the names matter, so the image does not exist
    install=(upgrade --install shop ./shop -n umbrella --create-namespace --set 'fullnameOverride=app,ringleader.image.tag=none')
    make_parent "images/ringleader-$LAST_RELEASE/deploy/helm"
    helm "${install[@]}"
    within 60 kubectl -n umbrella get pvc data-shop-0
    before=$(objects umbrella)
    make_parent "$chart"
    helm "${install[@]}"
    [[ $(objects umbrella) == "$before" ]]
    helm uninstall shop -n umbrella
    helm "${install[@]}"
    kubectl -n umbrella get statefulset shop
    remove umbrella
}

counts_again() { within 200 has_counted "$EPOCHSECONDS" 64 ruin; }
case_lost_in_repartition() { # node 3 loses its disk in the outage
    small_values
    printed 'helm upgrade --install' ruin | application ruin shop
    counts_again
    machine=$(machines -n ruin cache-2)
    kubectl cordon "$machine"
    sed -i 's/partitions: 4/partitions: 32/' cache.yaml
    printed allowOutage=true ruin &
    upgrade=$!
    timeout 400 grep -m 1 'Waiting for the last transactions' < <(tail -f "$LOGS/ruin.controller")
    kill_process ruin.cache-2 STOP
    crash -n ruin cache-2
    within 400 grep 'The new partitions need all nodes' "$LOGS/ruin.controller"
    printed '--without 3' ruin
    counts_again
    printed 'delete pvc data-cache-2' ruin
    kubectl uncordon "$machine"
    within 400 grep 'Wrote the file.*with 32 partitions' "$LOGS/ruin.controller"
    kubectl -n ruin delete pod cache-2
    within 400 in_step ruin
    wait $upgrade
    ! grep ' wrong ' "$LOGS/ruin.shop"
}
recover() { printed 'ringleader recover' ruin <<<yes; }
case_lost_majority() {
    crash -n ruin shop
    kubectl -n ruin delete pvc data-cache-{1,2} --wait=false
    crash -n ruin cache-{1,2}
    within 60 kubectl -n ruin wait pod cache-{1,2} --for 'jsonpath={.status.phase}=Running'
    if in_step ruin; then return 1; fi
    within 100 recover
    within 400 in_step ruin
    [[ $(in_pod ruin.cache-1 ringleader keys --prefix shop: --config "$file" | grep -c 'shop:[0-9]') == 64 ]]
    kubectl -n ruin wait pod -l "$nodes" --for condition=ready --timeout 200s
    remove ruin
}
