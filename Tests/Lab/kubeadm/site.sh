#!/bin/bash
# site.sh ADDRESS: the services of the site. lab.sh starts this as the first process of a PID and mount namespace.
set -eu
# shellcheck source=Tests/Lab/kubeadm/folders.sh
. "$(dirname "$0")/folders.sh"
root=$lab/root

python3 "$here/site_server.py" "$cluster/site" "$1" &

mount -t proc proc "$root/proc"
mount --rbind /dev "$root/dev"
mount -t tmpfs tmpfs "$root/run"
cp "$cluster/haproxy.cfg" "$root/run"
chroot "$root" haproxy -f /run/haproxy.cfg &

# This kube-proxy lets a client outside the nodes reach the Services.
for _ in $(seq 600); do
  [ ! -s "$cluster/admin.conf" ] || break
  sleep 1
done
cp "$cluster/admin.conf" "$cluster/bin/kube-proxy" "$root/run"
chroot "$root" /run/kube-proxy --kubeconfig /run/admin.conf --hostname-override cp-1 --conntrack-max-per-core 0 \
  --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0 &
wait
