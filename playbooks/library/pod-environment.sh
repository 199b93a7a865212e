# shellcheck shell=sh
# evenkeel include=connections.sh
# Reads from /proc what a new pod has got from the kubelet and the container runtime.
#
# A pod with a low limit starts and answers, and fails only under load. Sites also lower limits on purpose, so each test
# asks only for what ordinary applications need. PodEnvironment in Evenkeel's source explains the names.

# test_pod_environment NUMBER NAME POD-UID: prints `NUMBER RESULT`. Only the probe pod's container has /token.
test_pod_environment() {
  for process in $(processes_of_pod "$3") ''; do [ ! -d "/proc/$process/root/token" ] || break; done
  if [ -z "$process" ]; then echo "$1 untestable"; return; fi
  # The parent is the runtime's shim or monitor, whose limits each container inherits.
  parent=$(status_field "$process" PPid) root=/proc/$process/root uid=$3
  if "pod_has_$2" 2>/dev/null; then echo "$1 open"; else echo "$1 lost"; fi
}

# status_field PID NAME
status_field() { sed -n "s/^$2:[[:space:]]*//p" "/proc/$1/status"; }

# has_limit NAME MINIMUM: reads the soft limit, because many programs do not raise it. See containerd/containerd#8924.
has_limit() {
  awk -v name="Max $1" -v minimum="$2" 'index($0, name) == 1 { exit $(NF - 2) != "unlimited" && $(NF - 2) < minimum }' \
    "/proc/$process/limits"
}

# has_cgroup_limit PID CONTROLLER MINIMUM: reads the limits of the control group and of its parents, in v1 and v2. The
# probe pod sets its own memory limit, so that one is left out.
has_cgroup_limit() (
  group=$(sed -n "s,^[0-9]*:$2:,/$2,p" "/proc/$1/cgroup" | grep . || sed -n 's/^0:://p' "/proc/$1/cgroup")
  [ "$2" != memory ] || group=$(echo "$group" | sed -E 's,/[^/]*pod[0-9a-f]{8}[-_].*,,')
  while [ -n "$group" ]; do
    cat "/sys/fs/cgroup$group/$2.max" "/sys/fs/cgroup$group/$2.limit_in_bytes"
    group=${group%/*}
  done | awk -v minimum="$3" '$1 != "max" && $1 < minimum { exit 1 }'
)

pod_has_token() { [ -s "$root/token/token" ]; }

pod_has_files() { [ "$(find "$root/etc/hosts" "$root/etc/resolv.conf" -size +0 -perm -004 | wc -l)" = 2 ]; }

pod_has_processes() { has_limit processes 256 && has_cgroup_limit "$process" pids 256 && has_cgroup_limit "$parent" pids 256; }

pod_has_descriptors() { has_limit 'open files' 8192; }

pod_has_memory() {
  has_limit 'address space' $((1 << 32)) && has_limit 'data size' $((1 << 32)) &&
    has_cgroup_limit "$process" memory $((256 << 20)) && has_cgroup_limit "$parent" memory $((256 << 20))
}

# The mask has the 14 capabilities that containerd and Docker give a container by default.
pod_has_privileges() {
  [ $((0x$(status_field "$parent" CapBnd) & 0xa80425fb)) = $((0xa80425fb)) ] && [ "$(status_field "$parent" NoNewPrivs)" = 0 ] &&
    has_capabilities_in_base_spec
}

# The probe pod drops all capabilities, so only containerd's own template shows what other containers get.
has_capabilities_in_base_spec() {
  file=$(containerd_settings_file)
  sed -En "s/^ *base_runtime_spec *= *[\"']([^\"']+).*/\1/p" "${file:-/etc/containerd/config.toml}" | while read -r spec; do
    for name in AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE NET_RAW SETFCAP SETGID SETPCAP SETUID SYS_CHROOT; do
      grep -q "\"CAP_$name\"" "$spec" || exit 1
    done
  done
}

# The file /etc/hosts of a pod is on the disk of its emptyDir volumes.
pod_has_disk() {
  has_limit 'file size' $((1 << 32)) && stat -f -c '%a %S' "$root/" "$root/etc/hosts" /var/log/pods |
    awk '$1 * $2 < 256 * 2 ^ 20 { exit 1 }'
}

pod_has_programs() { ! grep -q ' /etc/hosts [^ ]*noexec' "/proc/$process/mountinfo"; }

# A bridge sends no packet back to the port that it came from, unless the port or the bridge has such a mode.
pod_has_hairpin() {
  peer=$(nsenter --net="/proc/$process/ns/net" ip -o link show eth0 | sed -n 's/^[0-9]*: eth0@if\([0-9]*\):.*/\1/p')
  link=$(grep -lx "${peer:-none}" /sys/class/net/*/ifindex) || return 0
  link=${link%/*}
  [ ! -d "$link/brport" ] || grep -qx 1 "$link/brport/hairpin_mode" || [ $(($(cat "$link/master/flags") & 0x100)) != 0 ]
}

pod_has_loopback() { nsenter --net="/proc/$process/ns/net" ip -o address show lo up | grep -q ' 127.0.0.1/'; }

pod_has_logs() { ls /var/log/pods/*_"$uid"/*/*.log >/dev/null; }

# Each runtime gives a pod 64 MiB by default.
pod_has_shm() { [ "$(stat -c %a "$root/dev/shm")" = 1777 ] && [ $(($(stat -f -c '%b * %S' "$root/dev/shm"))) -ge $((64 << 20)) ]; }
