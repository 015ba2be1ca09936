#!/bin/bash
# The first process of a machine of the test cluster, in a container with its own cgroups. Machine 1 also runs the
# control plane. NET is the first half of every address: machine N is at NET.0.1N, and its pods are in NET.N.0/24.
set -eu
: "${NUMBER:?}" "${MACHINES:?}" "${NET:?}" "${PAUSE_IMAGE:?}"
export PATH=/programs/bin:$PATH KUBECONFIG=/state/admin.json
self=$NET.0.1$NUMBER master=$NET.0.11 services=10.96.0.0/16

start() { "$@" > "/state/$1-$NUMBER.log" 2>&1 & }

# The kubelet would set these values for the whole kernel. It finds files that already have them instead.
shield_kernel() {
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    stand_in=$(mktemp -p /run)
    echo "${setting#*=}" > "$stand_in"
    mount --bind -o ro "$stand_in" "/proc/sys/${setting%=*}"
  done
}

prepare_container() {
  for cgroup in $(findmnt -rn -t cgroup,cgroup2 -o TARGET); do mount -o remount,bind,rw "$cgroup"; done
  mount --make-rshared /
  ln -sf /dev/null /dev/kmsg
  sysctl -qw net.ipv4.ip_forward=1
  ip route add $services dev eth0
  for other in $(seq "$MACHINES"); do
    if [ "$other" != "$NUMBER" ]; then ip route add "$NET.$other.0/24" via "$NET.0.1$other"; fi
  done
}

start_runtime() {
  mkdir -p /etc/cni/net.d
  cat > /etc/cni/net.d/pods.conflist << END
{ "cniVersion": "0.4.0", "name": "pods", "plugins": [{ "type": "ptp", "ipam": {
  "type": "host-local", "subnet": "$NET.$NUMBER.0/24",
  "routes": [{ "dst": "$NET.0.0/16" }, { "dst": "$services" }] } }] }
END
  cat > /run/containerd.toml << END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "$PAUSE_IMAGE"
restrict_oom_score_adj = true
disable_apparmor = true
disable_hugetlb_controller = true
cni = { bin_dir = "/usr/lib/cni" }
END
  start containerd --config /run/containerd.toml
}

start_api() {
  start etcd --data-dir /run/etcd --unsafe-no-fsync
  start kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address "$self" --advertise-address "$self" \
    --tls-cert-file /state/cert.pem --tls-private-key-file /state/key.pem --client-ca-file /state/cert.pem \
    --kubelet-client-certificate /state/cert.pem --kubelet-client-key /state/key.pem \
    --kubelet-preferred-address-types InternalIP --service-account-issuer "https://$self:6443" \
    --service-account-key-file /state/key.pem --service-account-signing-key-file /state/key.pem \
    --service-cluster-ip-range $services --authorization-mode RBAC
}

start_controllers() {
  start kube-controller-manager --kubeconfig $KUBECONFIG --leader-elect=false --secure-port 0 \
    --service-account-private-key-file /state/key.pem --root-ca-file /state/cert.pem
  start kube-scheduler --kubeconfig $KUBECONFIG --leader-elect=false --secure-port 0
  # It forwards nothing, so other names fail at once.
  cat > /run/Corefile << END
. {
  bind $self
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $KUBECONFIG test
    ttl 1
  }
}
END
  start coredns -conf /run/Corefile
}

start_kubelet() {
  # With these zeros, kube-proxy leaves the kernel's connection tracking alone.
  start kube-proxy --kubeconfig $KUBECONFIG --cluster-cidr "$NET.0.0/16" --oom-score-adj 0 \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
  cat > /run/kubelet.yaml << END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $self
authentication: { anonymous: { enabled: false }, x509: { clientCAFile: /state/cert.pem } }
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
clusterDNS: [$master]
clusterDomain: cluster.local
resolvConf: /dev/null
# The kubelet must fail rather than change a setting of the kernel.
protectKernelDefaults: true
failSwapOn: false
oomScoreAdj: 0
imageGCHighThresholdPercent: 100
evictionHard: { memory.available: 1Mi }
END
  start kubelet --config /run/kubelet.yaml --kubeconfig $KUBECONFIG --node-ip "$self"
}

shield_kernel
prepare_container
start_runtime
if [ "$NUMBER" = 1 ]; then start_api; fi
until kubectl get --raw /readyz > /dev/null 2>&1; do sleep 1; done
if [ "$NUMBER" = 1 ]; then start_controllers; fi
start_kubelet
wait
