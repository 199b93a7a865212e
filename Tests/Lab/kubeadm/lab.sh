#!/bin/bash
# A real kubeadm cluster on one machine. See README.md.
#   lab.sh check                                                says what this machine lacks, if anything
#   lab.sh up CONTROL-PLANES WORKERS VERSION [LATER VERSIONS]   makes a new cluster, with the later versions' packages
#   lab.sh up --kubespray-layout CONTROL-PLANES WORKERS VERSION the same with plain files, and etcd also on etcd-1
#   lab.sh up --audit-log CONTROL-PLANES WORKERS VERSION        the same with /var/log/audit/audit.log on cp-1
#   lab.sh up NETWORK-OPTION... CONTROL-PLANES WORKERS VERSION  the same with --vxlan, --dns-cache, --nftables, --dual-stack
#   lab.sh down                                                 switches the cluster off and deletes its disks
#   lab.sh run COMMAND...                                       runs on the operator's machine, as the cluster's admin
#   lab.sh ssh NODE COMMAND...                                  runs on a node, as root
set -euo pipefail
# shellcheck source=Tests/Lab/kubeadm/folders.sh
. "$(dirname "$0")/folders.sh"
# shellcheck source=Tests/Lab/kubeadm/kubespray-layout.sh
. "$here/kubespray-layout.sh"
# shellcheck source=Tests/Lab/kubeadm/network.sh
. "$here/network.sh"
site=10.78.0.1 layout=packages has_audit_log=no
operator=(ip netns exec evenkeel-lab-site env HOME="$cluster/home" KUBECONFIG="$cluster/admin.conf"
  PATH="$cluster/bin:$PATH")

run() { "${operator[@]}" "$@"; }
on_node() { run ssh -F "$cluster/ssh_config" "$@"; }
nodes() { [ ! -d "$cluster/nodes" ] || ls "$cluster/nodes"; }

# Kills the `unshare` process whose PID is in the given file, unless another program has reused that PID.
end_namespace() {
  local pid
  pid=$(cat "$1" 2>/dev/null) || return 0
  if grep -qs unshare "/proc/$pid/comm"; then kill -KILL "$pid"; fi
}

# await SECONDS COMMAND...: repeats the command until it succeeds, or fails after the timeout.
await() {
  local end=$((SECONDS + $1))
  until "${@:2}" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { echo "lab: timeout of: ${*:2}" >&2; return 1; }
    sleep 0.5
  done
}

# Waits for the jobs with these process IDs, and fails if one of them fails.
await_jobs() {
  local pid
  for pid in "$@"; do wait "$pid"; done
}

# Starts the shared infrastructure: bridge, API load balancer, package sources and registry. It has no external route.
start_site() {
  mkdir -p "$cluster/site/updates"
  touch "$cluster/site/updates/Packages"
  ln -s "$lab"/site/{apt,registry} "$cluster/site"
  ip netns add evenkeel-lab-site
  printf '%s\n' "link set lo up" "link add br0 address 02:78:00:00:00:01 type bridge" "link set br0 up" \
    "addr add $site/24 dev br0" "route add 10.96.0.0/12 dev br0" | ip -n evenkeel-lab-site -batch -
  if has --dual-stack; then
    add_ipv6 evenkeel-lab-site br0 1
    ip -n evenkeel-lab-site route add fd00:96::/112 dev br0
  fi
  # The site is no end of a tunnel, so it reaches the pods directly also with --vxlan.
  direct_routes '' | ip -n evenkeel-lab-site -batch -
  run sysctl --quiet --ignore --write net.bridge.bridge-nf-call-{iptables,ip6tables}=0
  {
    printf '%s\n' global ' maxconn 1000' ' nbthread 1' defaults ' mode tcp' ' timeout connect 2s' \
      ' timeout client 1h' ' timeout server 1h' ' option redispatch' 'listen api' " bind $site:6443" \
      ' option httpchk GET /readyz' ' default-server check check-ssl verify none inter 2s downinter 1s fall 2 rise 2'
    for node in $(nodes | grep ^cp-); do echo " server $node 10.78.0.$(cat "$cluster/nodes/$node/number"):6443"; done
  } >"$cluster/haproxy.cfg"
  (
    echo $BASHPID >"$cluster/site.pid"
    exec setsid nsenter --net=/run/netns/evenkeel-lab-site unshare --pid --mount --fork --kill-child \
      bash "$here/site.sh" $site
  ) </dev/null >"$cluster/site.log" 2>&1 &
}

# install_system NODE NUMBER VERSION...: writes what an installer would leave on the disk, and the packages that an
# operator would copy there.
install_system() {
  local node=$1 number=$2 disk=$cluster/nodes/$1/upper version
  mkdir -p "$disk"/{boot,etc/{ssh,apt,containerd/certs.d/registry.k8s.io,cni/net.d,systemd/system},root/.ssh} \
    "$disk/var/lib/evenkeel/packages"
  for version in "${@:3}"; do ln "$lab/site/apt"/kube*_"$version"-*.deb "$disk/var/lib/evenkeel/packages"; done
  if [ -n "${EVENKEEL_LAB_PROGRAMS:-}" ] && [ -d "$EVENKEEL_LAB_PROGRAMS/system" ]; then
    install -D --target-directory "$disk/usr/bin" "$EVENKEEL_LAB_PROGRAMS"/system/*
  fi
  echo "$number" >"$cluster/nodes/$node/number"
  echo "$node" >"$disk/etc/hostname"
  tr -d - </proc/sys/kernel/random/uuid >"$disk/etc/machine-id"
  printf '127.0.0.1 localhost\n10.78.0.%s %s\n' "$number" "$node" >"$disk/etc/hosts"
  echo "nameserver $site" >"$disk/etc/resolv.conf"
  printf 'deb [trusted=yes] http://%s ./\n' $site/apt $site/updates >"$disk/etc/apt/sources.list"
  touch "$disk/boot/vmlinuz-$(uname -r)"
  ssh-keygen -q -t ed25519 -N '' -f "$disk/etc/ssh/ssh_host_ed25519_key"
  echo "10.78.0.$number,10.78.0.1$number $(cut -d ' ' -f 1,2 "$disk/etc/ssh/ssh_host_ed25519_key.pub")" \
    >>"$cluster/known_hosts"
  cp "$cluster/id_ed25519.pub" "$disk/root/.ssh/authorized_keys"
  for unit in haproxy.service systemd-{sysctl,binfmt,modules-load,pstore,random-seed}.service console-getty.service \
    getty.target proc-sys-fs-binfmt_misc.automount sys-kernel-{debug,tracing,config}.mount dev-hugepages.mount \
    {apt-daily,apt-daily-upgrade,fstrim,e2scrub_all}.timer; do
    ln -s /dev/null "$disk/etc/systemd/system/$unit"
  done
  cat >"$disk/etc/containerd/config.toml" <<TOML
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "registry.k8s.io/pause:3.10"
disable_apparmor = true
restrict_oom_score_adj = true
registry.config_path = "/etc/containerd/certs.d"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options.SystemdCgroup = true
TOML
  printf 'server = "http://%s"\n[host."http://%s"]\n' $site $site \
    >"$disk/etc/containerd/certs.d/registry.k8s.io/hosts.toml"
  cni_config "$number" >"$disk/etc/cni/net.d/10-lab.conflist"
  printf 'Host %s\n  HostName 10.78.0.%s\n' "$node" "$number" >>"$cluster/ssh_config"
}

# start_node NODE VERSION. The user `ops` logs in with the same key as root, and has sudo.
start_node() {
  local dir=$cluster/nodes/$1 packages=kubernetes-cni holds=kubernetes-cni number
  number=$(cat "$dir/number")
  if [ "$layout" = packages ]; then
    packages="/var/lib/evenkeel/packages/*_$2-1.1_amd64.deb" holds="kubeadm kubelet kubectl"
  fi
  setsid --fork bash "$here/machine.sh" "$1" "$number" </dev/null >"$dir/power.log" 2>&1
  await 120 on_node "$1" true
  on_node "$1" sh -e >"$dir/install.log" 2>&1 <<SCRIPT
useradd --create-home ops
cp -r /root/.ssh ~ops
chown -R ops ~ops
echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops
apt-get --quiet update
apt-get --quiet --yes install $packages </dev/null
apt-mark hold $holds
SCRIPT
  # The kubelet reports an address of each family only if it is given both.
  ! has --dual-stack ||
    on_node "$1" "echo KUBELET_EXTRA_ARGS=--node-ip=10.78.0.$number,fd00:78::$number >/etc/default/kubelet"
}

# From 1.35 on, kubeadm and the kubelet accept cgroup v1 only if they are told to.
refuses_cgroup_v1() { dpkg --compare-versions "$1" ge 1.35; }

# kubelet_config VERSION
kubelet_config() {
  cat <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
evictionHard: {memory.available: 50Mi, nodefs.available: 1%, imagefs.available: 1%}
imageGCHighThresholdPercent: 100
fileCheckFrequency: 2s
syncFrequency: 5s
YAML
  ! refuses_cgroup_v1 "$1" || echo 'failCgroupV1: false'
  ! has --dns-cache || echo "clusterDNS: [$dns_cache]"
}

# kubeadm_config CONTROL-PLANES VERSION. The short periods make the lab fast. The periods that decide when a node is
# NotReady have their defaults.
kubeadm_config() {
  local election='[{name: leader-elect-lease-duration, value: 10s}, {name: leader-elect-renew-deadline, value: 8s},
    {name: leader-elect-retry-period, value: 1s}]' api='' volumes=''
  # By default, a terminating API server waits for its watches until it is killed. The flag below avoids that delay.
  # Clusters with several API servers keep the default, because the tests check how their clients fail over.
  [ "$1" != 1 ] || api='{name: shutdown-send-retry-after, value: "true"},'
  if [ "$has_audit_log" = yes ]; then
    api+='{name: audit-policy-file, value: /var/log/audit/policy.yaml},'
    api+='{name: audit-log-path, value: /var/log/audit/audit.log}'
    volumes='{name: audit, hostPath: /var/log/audit, mountPath: /var/log/audit}'
  fi
  cat <<YAML
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v$2
controlPlaneEndpoint: $site:6443
networking:
  podSubnet: $(ranges 10.89.0.0/16 fd00:89::/48)
  serviceSubnet: $(ranges 10.96.0.0/12 fd00:96::/112)
encryptionAlgorithm: ECDSA-P256
apiServer: {certSANs: [api.lab], extraArgs: [${api%,}], extraVolumes: [$volumes]}
controllerManager: {extraArgs: $election}
scheduler: {extraArgs: $election}
$([ "$layout" = packages ] || external_etcd_config)
---
$(kubelet_config "$2")
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
conntrack: {maxPerCore: 0}
YAML
  ! has --nftables || echo 'mode: nftables'
}

start_dns_cache() {
  local kubectl=(run kubectl --namespace kube-system) image
  image=$("${kubectl[@]}" get deployment coredns --output 'jsonpath={.spec.template.spec.containers[0].image}')
  dns_cache_objects "$image" | "${kubectl[@]}" apply --filename -
  "${kubectl[@]}" rollout status daemonset/nodelocaldns --timeout 3m
}

up() {
  local ignored='' network_options=()
  while [[ $1 == --* ]]; do
    case $1 in
    --audit-log) has_audit_log=yes ;;
    # kubeadm refuses to make a cluster on the layout's etcd 3.4.
    --kubespray-layout) layout=kubespray ignored=--ignore-preflight-errors=ExternalEtcdVersion ;;
    --vxlan | --dns-cache | --nftables | --dual-stack) network_options+=("$1") ;;
    *) echo "lab: there is no option $1" >&2; exit 2 ;;
    esac
    shift
  done
  if [ "$layout" = kubespray ] && [ ${#network_options[@]} != 0 ]; then
    echo "lab: --kubespray-layout has only the default network" >&2
    exit 2
  fi
  local control_planes=$1 workers=$2 version=$3 jobs=() join key packages=()
  [ "$layout" != packages ] || packages=("${@:3}")
  ! refuses_cgroup_v1 "$version" || ignored+=' --ignore-preflight-errors=SystemVerification'
  "$here/build.sh" "${@:3}"
  down
  umask 022
  mkdir -p "$cluster"/{nodes,bin,home}
  printf '%s\n' "${network_options[@]}" >"$cluster/network-options"
  ln -s "$("$here/../kubernetes-programs.sh" "$version")"/{kubectl,kube-proxy} "$cluster/bin"
  ssh-keygen -q -t ed25519 -N '' -f "$cluster/id_ed25519"
  printf '%s\n' 'User root' 'BatchMode yes' 'ConnectTimeout 5' 'ServerAliveInterval 10' \
    "IdentityFile $cluster/id_ed25519" "UserKnownHostsFile $cluster/known_hosts" >"$cluster/ssh_config"
  for index in $(seq "$control_planes"); do install_system "cp-$index" $((10 + index)) "${packages[@]}"; done
  for index in $(seq "$workers"); do install_system "worker-$index" $((20 + index)) "${packages[@]}"; done
  [ "$layout" = packages ] || install_kubespray_layout "$version"
  [ "$has_audit_log" = no ] ||
    install -D -m 644 "$here/audit-policy.yaml" "$cluster/nodes/cp-1/upper/var/log/audit/policy.yaml"
  start_site
  for node in $(nodes | grep -vx cp-1); do
    start_node "$node" "$version" &
    jobs+=($!)
  done
  start_node cp-1 "$version"
  kubeadm_config "$control_planes" "$version" |
    on_node cp-1 "cat >init.yaml && kubeadm init --config init.yaml --upload-certs $ignored" \
      >"$cluster/nodes/cp-1/kubeadm.log" 2>&1
  on_node cp-1 cat /etc/kubernetes/admin.conf >"$cluster/admin.new"
  mv "$cluster/admin.new" "$cluster/admin.conf"
  join=$(on_node cp-1 kubeadm token create --print-join-command)
  key=$(sed -n '/Using certificate key/{n;p;}' "$cluster/nodes/cp-1/kubeadm.log")
  await_jobs "${jobs[@]}"
  jobs=()
  for index in $(seq "$workers"); do
    on_node "worker-$index" "$join $ignored" >"$cluster/nodes/worker-$index/kubeadm.log" 2>&1 &
    jobs+=($!)
  done
  for index in $(seq 2 "$control_planes"); do
    on_node "cp-$index" "$join --control-plane --certificate-key $key $ignored \
      --apiserver-advertise-address 10.78.0.$((110 + index))" >"$cluster/nodes/cp-$index/kubeadm.log" 2>&1
  done
  await_jobs "${jobs[@]}"
  for node in $(nodes | grep -v ^etcd-); do
    await 180 run kubectl wait --for condition=Ready --timeout 10s "node/$node"
  done
  ! has --dns-cache || start_dns_cache
}

# A machine that is just booting has no process ID yet, so `down` repeats this until it succeeds.
power_off() {
  local dir=$cluster/nodes/$1
  touch "$dir/off"
  end_namespace "$dir/unshare.pid"
  [ ! -e "$dir/power.pid" ] || ! grep -qs machine.sh "/proc/$(cat "$dir/power.pid")/cmdline"
}

down() {
  local jobs=() name
  for node in $(nodes); do
    await 60 power_off "$node" &
    jobs+=($!)
  done
  await_jobs "${jobs[@]}"
  end_namespace "$cluster/site.pid"
  for name in $(nodes) site; do
    [ ! -e "/run/netns/evenkeel-lab-$name" ] || ip netns del "evenkeel-lab-$name"
  done
  rm -rf "$cluster"
}

check() {
  local missing=
  [ "$(id -u)" = 0 ] || missing=root
  command -v micromamba >/dev/null || missing="${missing:+$missing and }micromamba"
  [ -z "$missing" ] || { echo "e2e: the kubeadm lab needs $missing: see Tests/Lab/kubeadm/README.md" >&2; exit 1; }
}

case ${1:-} in
check) check ;;
up) check; up "${@:2}" ;;
down) down ;;
run) exec "${operator[@]}" "${@:2}" ;;
ssh) exec "${operator[@]}" ssh -F "$cluster/ssh_config" "${@:2}" ;;
*) sed -n '2,10s/^# \?//p' "$0" >&2; exit 2 ;;
esac
