# shellcheck shell=bash disable=SC2154  # folders.sh sets the variables.
# The pod network, with the options of `lab.sh up`. lab.sh and machine.sh read this file.
dns_cache=169.254.25.10

# has OPTION: whether the cluster was started with this option. A file has them, because each boot needs them again.
has() { grep -qsx -- "$1" "$cluster/network-options"; }

# ranges IPV4 IPV6: prints the addresses of the cluster's IP families, as the flags of Kubernetes take them.
ranges() { if has --dual-stack; then echo "$1,$2"; else echo "$1"; fi; }

# direct_routes NUMBER: prints the commands of `ip` that route to the pods of all nodes but this one, which may be empty.
direct_routes() {
  local other is_dual=no
  ! has --dual-stack || is_dual=yes
  for other in $(seq 11 39); do
    [ "$other" != "$1" ] || continue
    echo "route add 10.89.$other.0/24 via 10.78.0.$other"
    [ $is_dual = no ] || echo "route add fd00:89:0:$other::/64 via fd00:78::$other"
  done
}

# add_tunnel NAMESPACE NUMBER: sends the traffic to other nodes' pods through VXLAN, with fixed neighbours as Flannel has
# them. The tunnel has an address of the node's pod range, so the answers to the machine come back through it too.
add_tunnel() {
  local number=$2 other others
  others=$(seq 11 39 | grep -vx "$number")
  {
    echo "link add vxlan0 address 02:89:00:00:00:$number mtu 1450 up" \
      "type vxlan id 1 dstport 4789 local 10.78.0.$number dev eth0 nolearning"
    echo "addr add 10.89.$number.0/32 dev vxlan0"
    for other in $others; do
      echo "neigh add 10.89.$other.0 lladdr 02:89:00:00:00:$other dev vxlan0"
      echo "route add 10.89.$other.0/24 via 10.89.$other.0 dev vxlan0 onlink"
    done
    if has --dual-stack; then
      echo "addr add fd00:89:0:$number::ffff/128 dev vxlan0"
      for other in $others; do
        echo "neigh add fe80::$other lladdr 02:89:00:00:00:$other dev vxlan0"
        echo "route add fd00:89:0:$other::/64 via fe80::$other dev vxlan0"
      done
    fi
  } | ip -n "$1" -batch -
  for other in $others; do
    echo "fdb add 02:89:00:00:00:$other dev vxlan0 dst 10.78.0.$other"
  done | bridge -n "$1" -batch -
}

# add_ipv6 NAMESPACE DEVICE NUMBER. Without the search for duplicates, a new address works at once.
add_ipv6() {
  ip netns exec "$1" sysctl --quiet --write net.ipv6.conf.{all,default}.{disable_ipv6=0,accept_dad=0,forwarding=1}
  ip -n "$1" addr add "fd00:78::$3/64" dev "$2" nodad
}

# connect_pods NAMESPACE NUMBER: gives a machine that boots its ways to the pods of the other nodes.
connect_pods() {
  if has --dual-stack; then
    add_ipv6 "$1" eth0 "$2"
    ip -n "$1" route add default via fd00:78::1
  fi
  if has --vxlan; then add_tunnel "$1" "$2"; else direct_routes "$2" | ip -n "$1" -batch -; fi
}

# cni_config NUMBER
cni_config() {
  local mtu='' subnets="\"subnet\": \"10.89.$1.0/24\""
  ! has --vxlan || mtu=' "mtu": 1450,'
  ! has --dual-stack || subnets="\"ranges\": [[{$subnets}], [{\"subnet\": \"fd00:89:0:$1::/64\"}]]"
  cat <<JSON
{"cniVersion": "1.0.0", "name": "lab", "plugins": [{
  "type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "hairpinMode": true,$mtu
  "ipam": {"type": "host-local", $subnets, "dataDir": "/run/cni-addresses"}}]}
JSON
}

# dns_cache_objects IMAGE: prints a DNS cache for each node, with the settings of Kubespray's NodeLocal DNSCache. The real
# cache adds its address and keeps its packets out of conntrack. CoreDNS does not, so an init container does it.
dns_cache_objects() {
  cat <<YAML
apiVersion: v1
kind: ConfigMap
metadata: {name: nodelocaldns, namespace: kube-system}
data:
  Corefile: |
    cluster.local:53 in-addr.arpa:53 ip6.arpa:53 {
      errors
      cache {
        success 9984 30
        denial 9984 5
      }
      bind $dns_cache
      forward . 10.96.0.10 {
        force_tcp
      }
    }
    .:53 {
      errors
      cache 30
      bind $dns_cache
      forward . /etc/resolv.conf
      health $dns_cache:9254
    }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: nodelocaldns, namespace: kube-system}
spec:
  selector: {matchLabels: {k8s-app: node-local-dns}}
  template:
    metadata: {labels: {k8s-app: node-local-dns}}
    spec:
      hostNetwork: true
      dnsPolicy: Default
      priorityClassName: system-node-critical
      tolerations: [{operator: Exists}]
      volumes: [{name: settings, configMap: {name: nodelocaldns}}]
      initContainers:
      - name: network
        image: $1
        securityContext: {capabilities: {add: [NET_ADMIN]}}
        command:
        - sh
        - -ec
        - |
          busybox ip addr show lo | busybox grep -q $dns_cache || busybox ip addr add $dns_cache/32 dev lo
          untrack() { iptables -t raw -C "\$@" -j NOTRACK 2>/dev/null || iptables -t raw -A "\$@" -j NOTRACK; }
          for protocol in udp tcp; do
            untrack PREROUTING -d $dns_cache -p \$protocol --dport 53
            untrack OUTPUT -d $dns_cache -p \$protocol --dport 53
            untrack OUTPUT -s $dns_cache -p \$protocol --sport 53
          done
      containers:
      - name: node-cache
        image: $1
        ports: [{name: dns, containerPort: 53, protocol: UDP}, {name: dns-tcp, containerPort: 53}]
        readinessProbe: {httpGet: {host: $dns_cache, port: 9254, path: /health}, periodSeconds: 2, timeoutSeconds: 5}
        volumeMounts: [{name: settings, mountPath: /etc/coredns}]
YAML
}
