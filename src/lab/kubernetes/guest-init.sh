#!/bin/sh
# Process 1 of the guest that guest.sh builds. Its pods are in the same network as the pods of the stand-ins.
set -e
[ $$ = 1 ]
[ -e /images.tar ] # never on the host
export PATH=/usr/bin:/usr/sbin:/bin
/bin/busybox --install -s /bin
mkdir -p /dev /proc /sys /run /tmp /data /etc/cni/net.d
mount -t devtmpfs none /dev
mount -t proc none /proc
mount -t sysfs none /sys
mount -t cgroup2 none /sys/fs/cgroup
/bin/mount --make-rshared /
for name in failover net_failover virtio_net overlay llc stp bridge veth; do
    find /lib/modules -name "$name.ko*" -exec insmod {} \;
done
hostname guest
echo '127.0.0.1 localhost' >/etc/hosts
echo 'root:x:0:0::/:/bin/sh' >/etc/passwd
touch /etc/resolv.conf /etc/os-release
ip link add pods type bridge
ip link set pods address 52:54:00:12:34:56
ip link set eth0 master pods
for link in lo eth0 pods; do ip link set $link up; done
ip address add 10.244.0.2/16 dev pods

cat >/etc/cni/net.d/pods.conf <<'END'
{ "cniVersion": "0.4.0", "name": "pods", "type": "bridge", "bridge": "pods",
  "ipam": { "type": "host-local", "subnet": "10.244.0.0/16", "rangeStart": "10.244.200.1",
            "routes": [{ "dst": "10.96.0.0/24", "gw": "10.244.0.1" }] } }
END
cat >/etc/containerd/config.toml <<'END'
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:this"
disable_apparmor = true
cni = { bin_dir = "/usr/lib/cni" }
END
cat >/kubelet.yaml <<'END'
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
clusterDNS: [10.244.0.1]
clusterDomain: cluster.local
makeIPTablesUtilChains: false
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } } # only the test is in this network
authorization: { mode: AlwaysAllow }
END
containerd --log-level warn &
until ctr --namespace k8s.io images import /images.tar; do sleep 3; done
# The taint keeps the controller outside, because the guest has no kube-proxy that would lead it to the API server.
kubelet --config /kubelet.yaml --kubeconfig /config --node-ip 10.244.0.2 --node-labels topology.kubernetes.io/zone=zone-guest \
    --register-with-taints guest=true:PreferNoSchedule
