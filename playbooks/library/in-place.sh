# shellcheck shell=sh
# evenkeel include=reboot.sh
# Finds the processes that use a file, and restarts the services whose files an update has replaced.
#
# A file is known by its device and inode, because a container sees it under another path.

# While this file exists, the services of an update have not been restarted. It has lines of file_identities.
replaced_files=/run/evenkeel-replaced

# Reads paths. Prints `DEVICE:INODE PATH` for each regular file.
file_identities() {
  tr '\n' '\0' | { LC_ALL=C xargs -0 -r stat -L -c '%F %d:%i %n' 2>/dev/null || :; } | sed -n 's/^regular file //p'
}

# users_of_files [deleted]: reads lines of file_identities, and prints `PID PATH` for each process that maps such a file.
# The device in `maps` is not that of stat on Btrfs and overlayfs, so only the link in `map_files` can tell.
users_of_files() {
  awk -v deleted="${1:-}" '
    { inode = $1; sub(/.*:/, "", inode); files[inode] = $0 }
    END {
      if (!NR) exit
      while (("grep -asH \" /\" /proc/[0-9]*/maps" | getline) > 0) {
        if (!($5 in files) || deleted != "" && $NF != "(deleted)") continue
        split($1, at, /[\/:-]0*/)
        if (!seen[at[3], $5]++) print at[3], at[5] "-" at[6], files[$5]
      }
    }' | while read -r process range identity path; do
    if mapped=$(stat -L -c %d:%i "/proc/$process/map_files/$range" 2>/dev/null); then
      [ "$mapped" = "$identity" ] || continue
    fi
    [ ! -e "/proc/$process" ] || echo "$process $path"
  done
}

# unit_classes UNIT...: prints `CLASS UNIT INVOCATION-ID`. The classes are:
#   runtime      the kubelet or the container runtime, which may restart on a drained node
#   dependency   network, storage or another service whose restart can cut pods off, or that refuses one
#   job          it ends by itself
#   service      any other
unit_classes() {
  systemctl show --property Id,Type,InvocationID,Before,RequiredBy,BoundBy,ConsistsOf,RefuseManualStop -- "$@" | awk -v RS= -F '\n' '
    BEGIN {
      runtime = "kubelet|containerd|crio"
      needed = "docker|cri-docker|k3s[^ ]*|rke2-[^ ]*|k0s[^ ]*|snap[.]microk8s[^ ]*|etcd|kube-[^ ]*|dbus[^ ]*|nvidia-[^ ]*" \
        "|systemd-(networkd|resolved)|NetworkManager|networking|network|ifup@[^ ]*|wicked[^ ]*|dhclient[^ ]*|dhcpcd" \
        "|openvswitch[^ ]*|ovs[^ ]*|frr|bird6?|keepalived|haproxy|dnsmasq|unbound|firewalld|nftables|ip6?tables|ufw" \
        "|netfilter-persistent|strongswan[^ ]*|ipsec|openvpn[^ ]*|wg-quick@[^ ]*|tailscaled" \
        "|iscsid?|open-iscsi|multipathd|rpcbind|rpc-[^ ]*|nfs-[^ ]*|lvm2-[^ ]*|dm-event|ceph[^ ]*|gluster[^ ]*|drbd[^ ]*|zfs[^ ]*"
    }
    {
      split("", unit)
      for (i = 1; i <= NF; i++) { at = index($i, "="); unit[substr($i, 1, at - 1)] = substr($i, at + 1) }
      # systemd restarts these units together with this one.
      restarts = " " unit["Id"] " " unit["RequiredBy"] " " unit["BoundBy"] " " unit["ConsistsOf"] " "
      class = unit["Type"] == "oneshot" ? "job" : "service"
      if (unit["Before"] ~ /(^| )(network(-pre|-online)?|nss-lookup|remote-fs(-pre)?)[.]target/ || unit["RefuseManualStop"] == "yes" ||
        restarts ~ " (" runtime "|" needed ")[.]service ") class = "dependency"
      if (unit["Id"] ~ "^(" runtime ")[.]service$" && restarts !~ " (" needed ")[.]service ") class = "runtime"
      print class, unit["Id"], unit["InvocationID"]
    }'
}

# True for a process of an open login, and for the connection of start_witness. Both end by themselves.
is_in_login() (
  process=$1
  while [ "${process:-1}" -gt 1 ]; do
    case $(tr '\0' ' ' <"/proc/$process/cmdline") in
    'sshd: '[!/]* | 'sshd-session: '* | 'login '* | */'login '* | 'evenkeel-witness '*) exit 0 ;;
    esac
    process=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$process/status") || break
  done 2>/dev/null
  exit 1
)

cgroup_of() { grep -Es -m 1 '^(0:|[0-9]*:name=systemd):' "/proc/$1/cgroup" | cut -d : -f 3-; }

# owner_of_process PID: prints `CLASS NAME`, or nothing for a process that has ended. Beside those of unit_classes, the
# classes are `pod`, `systemd`, `login` and `process`.
owner_of_process() (
  name=$(tr ' ' _ 2>/dev/null <"/proc/$1/comm") || exit 0
  group=$(cgroup_of "$1")
  case $1:$group in
  *kubepods*) echo "pod $(pod_name "$(echo "$group" | sed -En 's/.*pod([0-9a-f_-]{32,36}).*/\1/p' | tr _ -)")" && exit ;;
  1:*) echo systemd systemd && exit ;;
  esac
  if is_in_login "$1"; then echo "login $name" && exit; fi
  case $group in
  */user@*.service/init.scope) echo "login $name" ;;
  /system.slice/*.service*) unit=${group%%.service*} && unit_classes "${unit##*/}.service" | cut -d ' ' -f 1,2 ;;
  # A script of Evenkeel outlives a lost connection.
  "$(cgroup_of $$)") echo "login $name" ;;
  *) echo "process $name" ;;
  esac
)

# pod_name UID: prints `NAMESPACE/NAME`.
pod_name() {
  for folder in /var/log/pods/*_"$1"; do
    if [ -e "$folder" ]; then echo "${folder##*/}" | cut -d _ -f 1,2 | tr _ /; else echo "${1:-unknown}"; fi
  done
}

# owners_of_files [deleted]: like users_of_files, but prints `CLASS NAME PATH` once for each owner.
owners_of_files() {
  users_of_files "$@" | awk '!seen[$1]++' | while read -r process path; do
    owner=$(owner_of_process "$process" </dev/null)
    [ -z "$owner" ] || echo "$owner $path"
  done | awk '!seen[$1, $2]++'
}

# Reads the paths of files that are about to be replaced.
record_replaced_files() { file_identities >>$replaced_files; }

# Restarts what still runs the code of record_replaced_files. For all that cannot restart, a reboot becomes due.
restart_users_of_replaced_files() {
  [ -e $replaced_files ] || return 0
  # A reboot that is due anyway restarts everything.
  if ! reboot_reason | grep -qv ' still uses '; then
    owners_of_files deleted <$replaced_files | while read -r class name path; do
      case $class:${EVENKEEL_IN_PLACE:-} in
      systemd:*) systemctl daemon-reexec ;;
      service:* | runtime:) systemctl try-restart "$name" ;;
      *) continue ;;
      esac </dev/null || continue
      echo "evenkeel-notice: restarted $name, which used the old $path"
    done
    owners_of_files deleted <$replaced_files | grep -Ev '^(login|job) ' | while read -r _ name path; do
      echo "$name still uses the old $path" >/run/evenkeel-old-code
    done
  fi
  rm $replaced_files
}
