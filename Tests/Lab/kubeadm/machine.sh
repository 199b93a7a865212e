#!/bin/bash
# machine.sh NAME NUMBER: one machine, from power-on until it is switched off. After a reboot it starts again.
# lab.sh calls this.
set -eu
# shellcheck source=Tests/Lab/kubeadm/folders.sh
. "$(dirname "$0")/folders.sh"
# shellcheck source=Tests/Lab/kubeadm/network.sh
. "$here/network.sh"
name=$1 number=$2
dir=$cluster/nodes/$name net=evenkeel-lab-$name

# The machine's control groups are below those of the caller, so the caller's limits apply to the machine too.
groups=$(while IFS=: read -r _ kind path; do
  kind=${kind#name=}
  [ ! -d "/sys/fs/cgroup/${kind:-unified}" ] || echo "/sys/fs/cgroup/${kind:-unified}${path%/}/$net"
done </proc/self/cgroup)

# Connects the machine to the bridge. A second IP address lets tests distinguish a configured address from the default.
connect() {
  ip netns add "$net"
  ip -n evenkeel-lab-site link add "v$number" type veth peer name eth0 netns "$net" address "02:78:00:00:00:$number"
  ip -n evenkeel-lab-site link set "v$number" master br0 up
  {
    printf '%s\n' "link set lo up" "link set eth0 up" "addr add 10.78.0.$number/24 dev eth0" \
      "addr add 10.78.0.1$number/24 dev eth0" "route add default via 10.78.0.1"
    # The control-plane nodes after the first advertise their second address, and etcd checks the source of its peers.
    if [ "$number" -gt 11 ] && [ "$number" -lt 20 ]; then
      for peers in 10.78.0.11 10.78.0.112/29; do echo "route add $peers dev eth0 src 10.78.0.1$number"; done
    fi
  } | ip -n "$net" -batch -
  connect_pods "$net" "$number"
}

boot() (
  for group in $groups; do
    mkdir -p "$group"
    case $group in
    */cpuset/*) for file in cpus mems; do cat "$group/../cpuset.$file" >"$group/cpuset.$file"; done ;;
    esac
    echo $BASHPID >"$group/cgroup.procs"
  done
  echo $BASHPID >"$dir/unshare.pid"
  exec nsenter --net="/run/netns/$net" unshare --mount --uts --ipc --pid --cgroup --fork --kill-child \
    --time --boottime "-$(cut -d . -f 1 /proc/uptime)" bash "$here/boot.sh" "$lab/root" "$dir"
)

clean_up() {
  rm -f "$dir/unshare.pid"
  ip -n evenkeel-lab-site link del "v$number"
  ip netns del "$net"
  # A control group can be removed only when its last process has ended.
  for group in $groups; do
    for _ in $(seq 50); do
      # runc freezes a container for a moment while it starts. A frozen process does not end when it is killed.
      find "$group" -name freezer.state -exec sh -c 'echo THAWED >"$1"' - {} \; 2>/dev/null || :
      if find "$group" -depth -type d -exec rmdir {} + 2>/dev/null; then break; fi
      sleep 0.2
    done
  done
}

echo $$ >"$dir/power.pid"
trap 'rm -f "$dir/power.pid"' EXIT
while [ ! -e "$dir/off" ]; do
  connect
  echo "$(date +%T) boot"
  status=0
  boot || status=$?
  echo "$(date +%T) down ($status)"
  clean_up
  # The kernel ends the first process of a namespace with SIGHUP for a reboot, and with SIGINT for a power-off.
  [ "$status" = 129 ] || break
  # A real machine spends this time in its firmware. The benchmark can give each machine its own.
  [ -e "$dir/upper/boot/kexec-loaded" ] || sleep "$(cat "$dir/firmware-seconds" 2>/dev/null || echo 3)"
done
