#!/usr/bin/env bash
# Adds kube-proxy, CoreDNS and three machines to the control plane of run.sh. Returns when the machines are ready.
set -euo pipefail
real=$(dirname "$0")
: "${RIG:?Start this script through run.sh.}"
ip route add 10.96.0.0/24 dev pods
echo 1 | tee /proc/sys/net/{ipv4/ip_forward,bridge/bridge-nf-call-iptables} >/dev/null # both belong to the network of the rig
for name in machine-{a,b,c}; do "$real/machine.sh" "$name" & done
python3 -Bu "$real/logs.py" &

# The zeros keep kube-proxy from changing settings of the kernel.
kube-proxy --kubeconfig "$KUBECONFIG" --proxy-mode nftables --hostname-override machine-a --oom-score-adj 0 --conntrack-max-per-core 0 \
    --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0 &>"$LOGS/kube-proxy" &
cat >"$RIG/Corefile" <<END
corp.test {
    bind 10.244.0.1
    log . {remote}
    cache $DNS_SECONDS
    kubernetes {
        kubeconfig $KUBECONFIG
        ttl $DNS_SECONDS
    }
}
. {
    bind 10.244.0.1
    log . {remote}
    template ANY ANY {
        rcode NXDOMAIN
    }
}
END
coredns -conf "$RIG/Corefile" &>"$LOGS/dns" &

until [[ $(kubectl get nodes 2>&1 | grep -c ' Ready ') == 3 ]]; do
    ((SECONDS < 600)) || { echo "The kubelets do not start. See $LOGS." >&2 && exit 1; }
    sleep 3
done
