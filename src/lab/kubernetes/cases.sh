#!/usr/bin/env bash
# Changes a cluster of the chart, with logins, in a "restricted" namespace, while an application in another namespace counts.
# run.sh starts this script. Each argument names a case; without arguments, all cases run. The first case must be "install".
# A case builds on the cases before it, so the first wrong case ends the test.
# With TOOL=kubectl, each change is "helm template | kubectl apply". With KILL=1, the controller is killed again and again,
# each time within 12 s of the new process's first step.
# With TRUST=1, the application has no password, and its sidecar logs in for it.
# shellcheck disable=SC2317,SC2329 # the cases are called by their names
set -u
here=$PWD/src/lab/kubernetes helm3=$PWD/target/kubernetes/helm3/bin
nodes=app.kubernetes.io/component=node,app.kubernetes.io/instance=cache
file=/etc/ringleader/cluster.toml
cd "${RIG:?Start this script through run.sh.}" || exit
ln -sf images/ringleader-this/{deploy,docs} . # the chart and the manual of the package
chart=$RIG/deploy/helm

within() { # SECONDS COMMAND...
    local end=$((SECONDS + $1))
    until "${@:2}"; do
        ((SECONDS < end)) || { echo "This did not succeed in time: ${*:2}" && return 1; }
        sleep 1
    done
}
deliver() { # all values so far and these values, and perhaps --wait
    local values=(cache "$chart" --namespace db --set "$(paste -sd, values)${1:+,$1}")
    if [[ ${TOOL:-} == kubectl ]]; then
        helm template "${values[@]}" | kubectl apply -f - || return
        (($# == 1)) || kubectl rollout status deployment cache-controller --timeout 900s
    else
        helm upgrade --install "${values[@]}" "${@:2}" --timeout 900s
    fi
}
settle() { deliver "" --wait; }
change() { echo "$1" >>values && settle; }
roll_back() { if [[ ${TOOL:-} == kubectl ]]; then change "$1"; else echo "$1" >>values && helm rollback cache --wait --timeout 900s; fi; }
crash() { kubectl delete pod --force --grace-period 0 "$@"; }
machines() { kubectl get pods "$@" --no-headers -o custom-columns=:spec.nodeName; }
of_pods() { kubectl get pods -l $nodes -o "jsonpath={.items[*].$1}"; }
identity() { of_pods metadata.uid && kubectl get secret cache -o 'jsonpath={.data}' | sha256sum; }
has_pods() { [[ $(of_pods metadata.name | wc -w) == "$1" ]]; }
ring() { in_pod db.cache-0 ringleader ring $file; }
has() { has_pods "$1" && [[ $(ring | grep -c '^zone = "zone-') == "$1" ]]; }
in_step() { in_pod "${1:-db}.cache-0" ringleader status --upgrade --timeout 5000 --config $file >/dev/null; }
logged() { tail -n "+$first_line" "$LOGS/db.controller" | grep -m 1 "$1"; }
counted() { awk -v since="$1" '$1 >= since' "$LOGS/${2:-web}.shop"; }
has_counted() { [[ $(counted "$1" "${3:-}" | tail -n "$2" | grep -c ' ok ') == "$2" ]]; } # SINCE TIMES [NAMESPACE]
no_error() { within 400 has_counted "$EPOCHSECONDS" 20 && ! counted "$began" | grep -v ' ok '; }
is_refused() { deliver "$1" && within 400 logged "Refused: .*$2"; }
job() { kubectl wait job "$1" --for condition=complete --timeout 400s; }
kill_process() { kill "-${2:-KILL}" "$(pid_of "$1")"; } # NAMESPACE.POD [SIGNAL]
node_restarts() { of_pods 'status.containerStatuses[0].restartCount'; }
other_machine() { machines -l $nodes | grep -v -m 1 "$(machines -n web shop)"; } # no Deployment would replace the application's pod
printed() { # TEXT [NAMESPACE]: runs the first block of commands in the manual that has this text
    local block
    block=$(awk -v RS= -v text="$1" '/^    / && index($0, text) { print; exit }' docs/kubernetes{,-reference}.md deploy/kubernetes/README.md)
    [[ -n $block ]] || return
    block=${block//MACHINE/${machine:-}}
    block=${block//CLAIM/${claim:-}}
    block=${block//=NEW/=ringleader:this}
    eval "${block// db/ ${2:-db}}"
}
users() { # the user "shop" is only for the application, so the nodes do not know it
    kubectl -n db create secret generic users --from-literal "users=$1" --dry-run=client -o json | kubectl apply -f -
    kubectl -n web create secret generic users --from-literal "users=$1"$'\nshop:plum' --dry-run=client -o json | kubectl apply -f -
}
notes() { helm install cache "$chart" --namespace db --set "$(paste -sd, values)" --dry-run=client; }
application() { # NAMESPACE NAME, and the notes of Helm on standard input. Returns when the application counts
    local sidecar login=''
    sidecar=$(sed '1,/^Add this/d')
    [[ $1 != web || -n ${TRUST:-} ]] || login='shop plum'
    kubectl -n "$1" apply -f - <<END
apiVersion: v1
kind: Pod
metadata: { name: $2, labels: { app: $2 } }
spec:
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: $2
          image: shop:1
          env: [{ name: LOGIN, value: "$login" }]
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
$sidecar
END
    within 200 grep -qs ' ok ' "$LOGS/$1.$2"
}
end_of_outage() { # excuses the errors so far, but no wrong count
    within 400 has_counted "$EPOCHSECONDS" 64
    began=$EPOCHSECONDS
    ! grep ' wrong ' "$LOGS/web.shop"
}
# shellcheck source=src/lab/kubernetes/installations.sh
source "$here/installations.sh"
# shellcheck source=src/lab/kubernetes/plain-manifest.sh
source "$here/plain-manifest.sh"
if [[ $KUBELETS == real ]]; then
    # shellcheck source=src/lab/kubernetes/real/cases.sh
    source "$here/real/cases.sh"
    sizes=,resources.requests.cpu=100m,resources.limits.memory=256Mi # each kubelet offers only the processors of the host
    cases=(install ask-why deleted-pod pending-pod hung-node power-loss five three more-partitions other-user backup restore last-release)
else
    # shellcheck source=src/lab/kubernetes/kubectl.sh
    source "$here/kubectl.sh"
    sizes=
    cases=(install every-value ask-why drain pending-pod same refusals more-partitions interrupted-repartition five machine-dies
        three rollback rollback-down second-thoughts setting broken-rollout restart-in-stuck-rollout larger-disks new-user other-user
        change-while-down old-image lost-disk backup restore reinstall large-values two-in-one-zone cancel all-in-one-zone ipv6 ipv6-first
        dependency last-release last-dependency lost-in-repartition lost-majority plain-install plain-five plain-three
        plain-rollout)
fi

case_install() {
    kubectl create namespace db
    kubectl create namespace web
    kubectl label namespace db web pod-security.kubernetes.io/enforce=restricted
    printed 'create secret'
    users ann:apple
    [[ -z ${TRUST:-} ]] || echo sidecar.trustLocalClients=true >>values
    change "image.tag=this,usersSecret=users,backup.claim=backups,networkPolicy.enabled=true$sizes"
    has 3
    [[ $(logged Done) != *majority* ]]
    notes | application web shop
}
case_every_value() { # the API server does not know the ServiceMonitor
    helm template all "$chart" --namespace db --values "$here/every-value.yaml" --set serviceMonitor.enabled=false |
        kubectl apply --dry-run=server --warnings-as-errors -f -
}
reports_health() { [[ $(printed 'logs deployment') == *'Done: Ring'*'16 of 16 partitions have all replicas in step'* ]]; }
case_ask_why() { within 60 reports_health; }
case_drain() {
    machine=$(other_machine)
    printed 'kubectl drain'
    [[ $(machines -l $nodes) != *"$machine"* ]]
    kubectl uncordon "$machine"
    printed 'delete pod --force'
    settle
    within 400 in_step
}
case_pending_pod() { # DNS does not know the name of the pod, and the sidecar sends at most five queries a second
    machine=$(machines cache-2) sidecar=$(kubectl -n web get pod shop -o 'jsonpath={.status.podIP}')
    kubectl cordon "$machine"
    kubectl delete pod cache-2
    sleep $((DNS_SECONDS + 10)) # the sidecar's search behind the Service slows down
    since=$EPOCHSECONDS before=$(grep -cFw "$sidecar" "$LOGS/dns")
    sleep 30
    queries=$(($(grep -cFw "$sidecar" "$LOGS/dns") - before)) seconds=$((EPOCHSECONDS - since))
    echo "The sidecar has sent $queries queries in $seconds s."
    ((queries > 0 && queries <= 5 * seconds))
    kubectl uncordon "$machine"
    within 400 in_step
}
case_same() {
    before=$(identity)
    settle
    sleep 10
    [[ $(identity) == "$before" ]]
}
case_refusals() {
    before=$(identity)
    is_refused settings.cluster.raeds=local cluster.raeds
    is_refused resources.limits.memory=100Mi 'Too little memory'
    is_refused partitions=64 'has 16 partitions'
    is_refused usersSecret= Logins
    settle
    [[ $(identity) == "$before" ]]
}
case_more_partitions() { # like most cases, this case allows the application no error
    before=$(of_pods metadata.uid)
    deliver partitions=32,allowOutage=true --wait
    echo partitions=32 >>values
    ring | grep '^partitions = 32'
    [[ $(of_pods metadata.uid) == "$before" ]]
    is_refused partitions=16,allowOutage=true 'can only be multiplied'
}
case_interrupted_repartition() { # the controller and a node die in the outage, and the next values have a mistake
    echo settings.cluster.partition_keys=true >>values
    deliver allowOutage=true
    timeout 400 grep -m 1 'Waiting for the last transactions' < <(tail -f -n "+$first_line" "$LOGS/db.controller")
    kill_process db.cache-2
    crash -l app.kubernetes.io/component=controller --wait=false
    is_refused settings.cluster.raeds=local cluster.raeds
    end_of_outage
    ring | grep 'partition_keys = true'
    settle
}
case_five() { change nodes=5 && has 5; }
case_machine_dies() { # a machine with two nodes
    machine=$(machines -l $nodes | sort | uniq -d | tail -n 1) before=$(ring)
    kubectl cordon "$machine"
    crash -l $nodes --field-selector "spec.nodeName=$machine"
    within 60 has_counted "$EPOCHSECONDS" 128
    kubectl uncordon "$machine"
    kubectl wait pod -l $nodes --for condition=ready --timeout 400s
    [[ $(ring) == "$before" ]]
}
case_three() { change nodes=3 && has 3 && kubectl get pvc data-cache-{3,4}; }
case_rollback() { roll_back nodes=5 && has 5; } # with the old disks
case_rollback_down() { roll_back nodes=3 && has 3; }
case_second_thoughts() { deliver nodes=5 && within 400 logged 'in force, with 5 nodes' && case_three; }
case_setting() {
    change settings.cluster.refuse_flush_all=true,settings.limits.max_connections=2000
    ring | grep 'refuse_flush_all = true'
    for ip in $(of_pods status.podIP); do
        exec 3<>"/dev/tcp/$ip/11211"
        printf 'set login 0 0 9\r\nann apple\r\nstats settings\r\nquit\r\n' >&3
        grep 'maxconns 2000' <&3
    done
}
case_broken_rollout() { # no machine has room for the new pods
    deliver resources.requests.cpu=100
    within 400 logged 'cache-2: it does not run'
    settle
    logged 'cache-2, which has not started' || [[ -n ${KILL:-} ]]
    in_step
}
case_restart_in_stuck_rollout() { # the cluster has no majority until the process is back
    deliver resources.requests.cpu=100
    within 400 logged 'cache-2: it does not run'
    before=$(of_pods metadata.uid)
    for restarts in 1 2; do # the second restart comes after a pause, so the controller cannot miss it
        kill_process db.cache-1
        kubectl wait pod cache-1 --for "jsonpath={.status.containerStatuses[0].restartCount}=$restarts" --timeout 100s
        kubectl wait pod cache-1 --for condition=ready --timeout 200s
    done
    end_of_outage
    [[ $(of_pods metadata.uid) == "$before" ]]
    settle
}
case_larger_disks() {
    before=$(identity)
    printed 'patch pvc'
    printed cascade=orphan
    change storage.size=40Gi
    [[ $(identity) == "$before" ]]
    [[ $(kubectl get statefulset/cache pvc/data-cache-{0,1,2} -o 'jsonpath={..requests.storage}') == '40Gi 40Gi 40Gi 40Gi' ]]
}
restart_counts() {
    kubectl -n web get pod shop -o 'jsonpath={.status.initContainerStatuses[0].restartCount} {.status.containerStatuses[0].restartCount}'
}
case_new_user() {
    before=$(restart_counts)
    users $'ann:apple\nbob:berry'
    change podAnnotations.users=second
    users bob:berry
    change podAnnotations.users=third
    [[ $(restart_counts) == "$before" ]]
}
case_other_user() { # the files of the nodes are private, and belong to the former user
    change podSecurityContext.runAsUser=2000
    [[ $(in_pod db.cache-0 id -u) == 2000 ]]
}
case_large_values() {
    notes | grep 'limits: { memory: 256Mi }'
    change settings.limits.item_max_bytes=4194304
    logged 'item_max_bytes rises' || [[ -n ${KILL:-} ]]
    notes | application web second
    crash -n web second
}
case_change_while_down() { # more memory and the next release
    machine=$(machines cache-0)
    kubectl cordon "$machine"
    crash cache-0
    before=$(kubectl get pods cache-{1,2} -o 'jsonpath={..uid}')
    echo resources.limits.memory=3Gi,image.tag=next >>values
    deliver ""
    sleep 40
    [[ $(kubectl get pods cache-{1,2} -o 'jsonpath={..uid}{..deletionTimestamp}') == "$before" ]]
    kubectl uncordon "$machine"
    settle
    [[ $(of_pods spec..limits.memory) == '3Gi 3Gi 3Gi' ]]
    newest=$(sed -n 's/.*int NEWEST = \([0-9]*\);/\1/p' "$here/../../main/java/io/ringleader/net/peer/ClusterVersion.java")
    within 30 grep "All nodes speak version $((newest + 1))" "$LOGS/db.cache-0"
}
case_old_image() {
    before=$(identity)
    is_refused image.tag=this 'cannot downgrade'
    settle
    [[ $(identity) == "$before" ]]
}
case_lost_disk() {
    claim=data-cache-1
    printed ReclaimPolicy
    printed 'delete pvc data-cache-1'
    within 400 in_step
}
case_backup() {
    kubectl apply -f - <<<'{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "backups"},
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}'
    printed 'create job now'
    job now
}
case_restore() { # into a second release, which has only one machine, and no right to read zones
    machine=$(machines -l job-name=now) backup=$(echo disks/*/cache.db.*.backup) image=$(grep -o 'image.tag=[^,]*' values | tail -n 1)
    helm install second "$chart" --wait --timeout 900s \
        --set "$image,backup.claim=backups,controller.readZones=false,nodeSelector.kubernetes\.io/hostname=$machine$sizes"
    logged "$machine.*One machine holds a majority"
    [[ $backup == *.Mon.backup ]] || ln "$backup" "${backup%/*}/cache.db.Mon.backup"
    printed 'create job restore'
    job restore
    [[ $(in_pod db.second-0 ringleader keys --prefix shop: --config $file | grep -c 'shop:[0-9]') == 64 ]]
    helm uninstall second
}
case_reinstall() { # the application gets errors meanwhile, but its counters stay
    if [[ ${TOOL:-} == kubectl ]]; then helm template cache "$chart" --namespace db | kubectl delete -f -; else helm uninstall cache; fi
    within 400 has_pods 0
    settle
    has 3
    end_of_outage
}

(($#)) || set -- "${cases[@]}"
for name; do
    [[ " ${cases[*]} " == *" $name "* ]] || { echo "There is no case $name with these kubelets. The cases are: ${cases[*]}" >&2 && exit 2; }
done
touch "$LOGS"/{db.controller,web.shop}
for name; do
    began=$EPOCHSECONDS first_line=$(($(wc -l <"$LOGS/db.controller") + 1))
    (
        set -e
        "case_${name//-/_}"
        no_error
    ) &>"$LOGS/case.$name"
    code=$?
    counted "$began" | awk -v head="$name: $((EPOCHSECONDS - began)) s" -v code=$code '
        { n[$2]++ } $2 == "ok" { if (last && $1 - last > gap) gap = $1 - last; last = $1 }
        END { printf "%s %s, %d increments, %d errors, %d wrong, longest gap %.1f s\n",
            code ? "WRONG" : "RIGHT", head, n["ok"], n["error"], n["wrong"], gap }'
    if ((code)); then
        tail "$LOGS/case.$name" "$LOGS/db.controller"
        kubectl get pods --all-namespaces -o wide
        exit 1
    fi
done
