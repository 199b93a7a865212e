# shellcheck shell=sh disable=SC2154  # trial-boot.sh and kernel-checks.sh set $trial and $initrd_listings.
# evenkeel include=kernel-checks.sh,boot-checks.sh
# Lists what a machine has, so that Evenkeel can compare it before and after each playbook.
#
# Each line has KIND/NAME, a value, and `optional` for a thing that comes and goes by itself. Tabs separate them.

# A playbook without root keeps the record in the user's home.
system_record=/var/lib/evenkeel/machine
record=$system_record
[ -w /var/lib ] || record=${HOME:-}/.evenkeel-locks/machine
rpm_version='%{EVR}'

# Runs before the drain, because the runtime forgets the containers of a pod that has left.
record_pod_settings() {
  (umask 022 && mkdir -p "${record%/*}")
  sysctls_in_containers >"$record-pods"
  mounted_host_paths >"$record-paths"
}

# False for a login without root that has no home to write to. A full disk does not change the answer.
may_keep_record() {
  if [ "$(id -u)" = 0 ] || [ -w /var/lib ]; then return 0; fi
  if [ -e "${record%/*}" ]; then [ -w "${record%/*}" ]; else [ -w "${HOME:-}" ]; fi
}

# Prints nothing if this login can never keep a record. Every other obstacle ends the script with an error.
record_machine() {
  may_keep_record || return 0
  # A record without services would hide their loss. Only root can ask systemd on a machine without D-Bus.
  [ "$(id -u)" != 0 ] || systemctl list-units --type service >/dev/null
  rm -rf "$record"
  [ ! -w /run ] || { rm -f /run/evenkeel-undone && mkdir -p "$initrd_listings"; }
  (umask 022 && mkdir -p "$record")
  cp "$record-paths" "$record/paths" 2>/dev/null || :
  state=$(machine_state) newest=$(newest_kernel)
  if has_packages_ahead; then
    state=$(printf '%s\n' "$state" | grep -v ^package/ | sort -u - "$record-ahead/packages") newest=$(cat "$record-ahead/newest")
  fi
  # The last line of an error reaches the user, and only that of cat names the cause.
  printf '%s\n' "$state" | (umask 077 && cat >"$record/before")
  echo "$newest" >"$record/newest"
  sync "$record/before" "$record/newest" 2>/dev/null || :
  echo recorded
}

has_packages_ahead() { [ -e "$record-ahead/run" ] && [ "$(cat "$record-ahead/run")" = "$RUN_ID" ]; }

# A kernel that is installed ahead is a change of this run too, so the record gets the packages from before it.
record_packages_ahead() {
  ! has_packages_ahead || return 0
  mkdir -p "$record-ahead"
  installed_packages >"$record-ahead/packages"
  newest_kernel >"$record-ahead/newest"
  echo "$RUN_ID" >"$record-ahead/run"
}

# Fails if the record is gone, and ends the script if it cannot be read.
open_record() {
  # The steps might have left /var/lib read-only, with the record in it.
  if [ ! -e "$record/before" ] && [ "$(id -u)" = 0 ]; then record=$system_record; fi
  if [ ! -e "$record/before" ]; then
    # A folder that cannot be read might still have the record, so ls ends the script with its error.
    for folder in "${record%/*}" "$record"; do [ ! -e "$folder" ] || ls "$folder/." >/dev/null || exit; done
    return 1
  fi
  [ -s "$record/before" ] || { echo "$record/before is empty" >&2; exit 1; }
  # The record of release 1.1 lacks these two parts and rpm's epoch, so each old line would look new.
  if ! grep -q '^file/' "$record/before"; then
    next_start_findings() { :; }
    possible_causes() { :; }
    rpm_version='%{VERSION}-%{RELEASE}'
  fi
}

# Reads the present state. Prints the versions and all lines that differ from the record, each after `before` or `after`.
# rpm keeps several versions of a kernel, so a package that differs is printed with all of its versions.
differences_from_record() {
  { cat; cat "$record/reboots" 2>/dev/null || :; } | awk -F '\t' '
    { if (FILENAME == "-") after[$0] = $1; else before[$0] = $1 }
    function print_side(name, own, other) {
      for (line in own) if (!(line in other) || own[line] !~ /\// || own[line] in changed) print name "\t" line
    }
    END {
      for (line in before) if (line ~ /^package\// && !(line in after)) changed[before[line]] = 1
      for (line in after) if (line ~ /^package\// && !(line in before)) changed[after[line]] = 1
      print_side("after", after, before)
      print_side("before", before, after)
    }' "$record/before" -
}

# Like compare_machine, this prints nothing if the record is gone.
compare_versions() {
  open_record || return 0
  machine_versions | differences_from_record | awk -F '\t' '$2 !~ /\// || $2 ~ /^package\//'
  echo compared
}

compare_machine() {
  open_record || return 0
  differences=$(machine_state | differences_from_record)
  printf '%s\n' "$differences"
  printf '%s\n' "$differences" | sed -n 's,^before\tservice/\([^\t]*\)\t[a-z]*$,\1,p' | while read -r name; do
    printf 'stopped\tservice/%s\t%s\n' "$name" "$(state_of_stopped "$name.service")"
  done
  if [ -e "$record/booted" ]; then printf 'before\tkernel/%s\nafter\tkernel/%s\n' "$(cat "$record/booted")" "$(uname -r)"; fi
  if [ -e "$trial" ]; then echo trial; fi
  echo compared
}

# print_logs POD-UID: a rollback can reboot the machine, and an eviction deletes the log of a pod.
print_logs() {
  open_record || return 0
  tail -v -n 100 /var/log/pods/*_"$1"/*/*.log 2>/dev/null || :
  journalctl --quiet --no-pager --lines 1000 --since "@$(stat -c %Y "$record/before")" 2>/dev/null || :
}

# Prints `reboot` if an undo script has asked for it, and the machine still runs something of the undone step.
check_reboot_after_undo() {
  [ -e /run/evenkeel-undone ] || return 0
  in_memory='^(before|after).(mount|link|route|address|module|driver|sysctl|setting|rule|service)/'
  if [ -n "$(reboot_reason; services_started_by_steps)" ] || [ -s "$record/reboots" ] ||
    compare_machine | grep -E "$in_memory" | grep -qv 'optional$'; then
    echo reboot
  else
    rm /run/evenkeel-undone
  fi
}

# Prints the services that the steps have started, and the undo has not. systemd makes a link at each start of a unit.
services_started_by_steps() {
  find /run/systemd/units -name 'invocation:*.service' -newer "$record/before" ! -newer /run/evenkeel-undone 2>/dev/null |
    while read -r link; do if is_enabled "${link#*:}"; then echo "${link#*:}"; fi; done
}

# state_of_stopped UNIT: prints `failed`, `enabled` if it starts at the next boot, or `off`.
state_of_stopped() {
  case $(systemctl show --property LoadState,ActiveState,SubState "$1" 2>/dev/null | sort | tr '\n' ' ') in
  *LoadState=not-found* | *LoadState=masked*) echo off ;;
  *ActiveState=failed* | *SubState=auto-restart*) if is_enabled "$1" || ! was_enabled "$1"; then echo failed; else echo off; fi ;;
  *) if is_enabled "$1"; then echo enabled; else echo off; fi ;;
  esac
}

is_enabled() { [ "$(systemctl is-enabled "$1" 2>/dev/null)" = enabled ]; }

# Some programs end with an error when they are stopped, so a unit that a step has disabled can count as failed.
was_enabled() { grep -q "^file//etc/systemd/system/[^/]*\.wants/$1[[:space:]]" "$record/before"; }

# The checks of the next start take the longest, so they run beside the other parts.
machine_state() {
  next_start_findings </dev/null | {
    machine_versions
    machine_parts "$(cat "$record-pods" 2>/dev/null)"
    possible_causes
    cat
  } | sort -u
}

machine_versions() {
  printf '%s\t%s\n' kernel "$(uname -r)" system "$(sed -n 's/^PRETTY_NAME=//p' /etc/os-release | tr -d '"')" \
    kubelet "$KUBELET_VERSION" runtime "$RUNTIME_VERSION"
  [ -e /run/systemd/container ] || date -u -d "@$(last_firmware_boot)" +firmwareBoot%t%F
  # Packages are only for the report, so a damaged database must not cut off the parts that are compared.
  installed_packages || :
}

installed_packages() {
  if [ -s /var/lib/dpkg/status ]; then
    dpkg-query --show --showformat '${db:Status-Abbrev}package/${Package}\t${Version}\n' | sed -n 's/^.[^nc].//p'
  elif command -v rpm >/dev/null; then
    rpm --query --all --nodigest --nosignature --queryformat "package/%{NAME}\t$rpm_version\n"
  fi
}

# Prints what can explain a loss. A file has only its checksum here, and the user sees only its name.
possible_causes() (
  set +e
  firewall_rules
  sed -e 's/^BOOT_IMAGE=[^ ]* //' -e 's/ panic=10 rd.shell=0 rd.emergency=reboot//' -e 's/ evenkeel.firmware_boot=[0-9]*//' \
    -e 's,^,setting/options of the kernel\t,' /proc/cmdline
  # The settings of the links of pods come and go, and the others here change by themselves.
  find /proc/sys -type f -perm -600 ! -name stat_refresh ! -name ns_last_pid ! -name 'perf_event_max*' ! -name '*_key' \
    ! -name stable_secret ! -path '*/random/*' ! -path '*/neigh/*' ! -path '*/binfmt_misc/*' ! -path '*/sched_domain/*' |
    grep -Ev '/conf/(veth|cali|lxc|cni|eni|br-|docker|tap)' | xargs grep -sH . | sed -e 's,^/proc/sys/,,' -e 's/\t/ /g' |
    awk '{ at = index($0, ":"); name = substr($0, 1, at - 1); gsub("/", ".", name); print "setting/" name "\t" substr($0, at + 1) }'
  systemctl list-units --type service --state running,exited,failed --plain --no-legend --full |
    awk '$1 !~ /^user|@/ { print "unit/" $1 "\t" $4 }'
  find /etc /var/lib/kubelet/config.yaml /var/lib/kubelet/kubeadm-flags.env -xdev -type f -size -1024k -exec cksum {} + |
    sed 's/^\([0-9]*\) [0-9]* \(.*\)/file\/\2\t\1/'
  find /etc/systemd/system /etc/resolv.conf -type l | sed 's,.*,file/&\tlink,'
) 2>/dev/null

# Leaves out the rules that kube-proxy, network plugins, Docker and fail2ban change by themselves.
firewall_rules() {
  for program in iptables ip6tables; do
    $program-save | awk -v program=$program '
      sub(/^\*/, "") { table = $0; next }
      /KUBE-|cali|CILIUM|CNI-|FLANNEL|f2b-|ANTREA|WEAVE|DOCKER($|[^-]|-[^U])/ { next }
      sub(/^:/, "") { if ($2 == "DROP") print "rule/" program " -t " table " -P " $1 " DROP\t"; next }
      /^-A / { sub(/ -m comment --comment ("[^"]*"|[^ ]*)/, ""); print "rule/" program " -t " table " " $0 "\t" }'
  done
  nft list tables | grep -Ev ' (ip6?) (filter|nat|mangle|raw|security)$|kube-proxy|calico|cilium' | while read -r table; do
    # shellcheck disable=SC2086  # The family and the name are two arguments.
    printf 'rule/nft %s\t%s\n' "$table" "$(nft --stateless list $table | cksum)"
  done
}

# machine_parts SETTINGS: these kernel settings are left out.
machine_parts() (
  set +e
  own_mounts
  host_paths
  own_network
  own_modules
  running_services
  sysctls_of_pods | cut -d ' ' -f 1 | grep -vxF -e "$1" | tr . / | (cd /proc/sys && xargs grep -sH .) |
    tr /: '.\t' | sed 's,^,sysctl/,'
  sysctls_above_minimum
)

# Leaves out the mounts of the kernel, of pods and containers, of logins, and those that an automounter makes on demand.
own_mounts() {
  awk '$3 == "autofs" { automounts[$2 "/"] = 1 }
    $2 ~ /^\/(proc|sys|dev|run|snap|tmp\/.*|var\/tmp\/.*|var\/snap)(\/|$)/ { next }
    $2 ~ /\/(kubelet|containerd|docker|containers|longhorn)\/.|\/pods\/[0-9a-f]|\/plugins\/|\/\.(zfs|snapshot)\// { next }
    $2 != "/" && $3 ~ /^(overlay|nsfs|squashfs|rpc_pipefs|bpf|cgroup2?|fuse\.(gvfsd-fuse|portal|lxcfs))$/ { next }
    $3 != "autofs" { for (point in automounts) if (index($2 "/", point) == 1) next }
    { access[$2] = $4 ~ /^rw/ ? "writable" : "" }
    END { for (point in access) print "mount" point "\t" access[point] }' /proc/self/mounts
}

# Prints what the running containers mount from the node, by their OCI configs. It skips what the kubelet and the
# runtime manage, what a boot clears, and provisioned volumes, which go with their claims.
mounted_host_paths() {
  grep -ahos '"source": *"/[^"]*"' /run/containerd/*.task/*/*/config.json /run/k[03]s/containerd/*.task/*/*/config.json \
    /run/containers/storage/*-containers/*/userdata/config.json | cut -d '"' -f 4 |
    grep -Ev '^(/var)?/(proc|sys|dev|run|tmp|lock)(/|$)|/(kubelet|containerd|docker|containers|sandboxes|pods)/.|/pvc-' | sort -u
}

# Packages and hardening change the permissions of system files on purpose. A pod that stays may empty its own queue.
host_paths() {
  [ -s "$record/paths" ] || return 0
  in_use=$(mounted_host_paths)
  while read -r path; do
    access=$(timeout 5 stat -L -c '%u:%g %a' "$path") || continue
    case $path in / | /etc | /etc/* | /usr/* | /lib/* | /var/lib/etcd | /var/log) access= ;; esac
    printf 'hostPath%s\t%s\n' "$path" "$access"
    [ -n "$(timeout 5 find -H "$path" -mindepth 1 -print -quit)" ] || continue
    if echo "$in_use" | grep -qxF "$path" && [ -z "$(timeout 5 find -H "$path" -mindepth 1 -maxdepth 1 -mmin +60 -print -quit)" ]; then
      printf 'content%s\t\toptional\n' "$path"
    else
      printf 'content%s\n' "$path"
    fi
  done <"$record/paths" 2>/dev/null
}

default_route_links() { ip route show default 2>/dev/null | sed -n 's/.* dev \([^ ]*\).*/\1/p'; }

# is_own_link FOLDER: true for a network card, and for a bond, VLAN or bridge on one. Pods get tunnels and virtual functions.
is_own_link() {
  if [ -e "$1/device" ]; then [ ! -e "$1/device/physfn" ]; return; fi
  for lower in "$1"/lower_*; do
    [ -e "$lower" ] && is_own_link "$lower" && ! grep -q DEVTYPE=vxlan "$1/uevent" && return
  done
}

# fixed_addresses LINK: a virtual address moves between machines. It is a second one of its subnet, or has no subnet.
fixed_addresses() {
  ip -o address show dev "$1" scope global permanent primary | awk '$4 ~ /\// && $4 !~ /\/(32|128)$/ && !/nodad/ { print $4 }'
}

# Leaves out the routes that routing daemons and routers announce.
own_network() {
  protocols='kernel|static|dhcp'
  links=$(default_route_links; for link in /sys/class/net/*; do is_own_link "$link" && echo "${link##*/}"; done)
  # The network plugin of AWS attaches and removes network cards for pods.
  [ ! -d /run/aws-node ] || links=$(default_route_links)
  for link in $(echo "$links" | sort -u); do
    folder=/sys/class/net/$link
    fixed_addresses "$link" | sed 's,^,address/,'
    routes=$({ ip -4 route show dev "$link"; ip -6 route show dev "$link"; } | awk -v own="proto ($protocols)" '
      $1 ~ /^fe80|^169\.254/ || /expires/ || /proto kernel/ && $1 !~ /\// || /proto / && $0 !~ own { next }
      { print "route/" $1 }')
    [ -z "$routes" ] || echo "$routes"
    if [ -n "$routes" ] || [ -e "$folder/master" ] && ! grep -q down "$folder/operstate"; then
      printf 'link/%s\tMTU %s\n' "$link" "$(cat "$folder/mtu")"
    fi
  done 2>/dev/null
}

# The kernel loads most modules when a pod needs them. It does not do that for br_netfilter and for external drivers.
own_modules() {
  [ ! -d /proc/sys/net/bridge ] || echo module/br_netfilter
  external=$(external_modules)
  for module in $external; do
    # The main module of a driver loads its other parts on demand.
    for other in $external; do [ ! -e "/sys/module/$other/holders/$module" ] || continue 2; done
    if must_come_back "$module"; then echo "module/$module"; else printf 'module/%s\t\toptional\n' "$module"; fi
  done
  readlink /sys/bus/pci/devices/*/driver /sys/bus/virtio/devices/*/driver | sed -e '/vfio\|uio\|vf$/d' -e 's,.*/,driver/,'
}

# A service is optional if a socket, a timer, D-Bus, a login or another unit starts it on demand. A renamed unit keeps its
# old name as an alias, so each name has a line. A unit that has done its work at boot has the value `done`.
# The line `start/NAME` changes with each start of the service.
running_services() {
  systemctl list-units --type service,socket --state running,listening,exited --plain --no-legend --full | awk '{ print $1 }' |
    xargs -r -d '\n' systemctl show --property Id,InvocationID,Names,SubState,UnitFileState,TriggeredBy,Triggers,BusName,WantedBy,RequiredBy -- |
    awk -v RS= -F '\n' -v boot="$(cat /proc/sys/kernel/random/boot_id)" '{
      split("", unit)
      for (i = 1; i <= NF; i++) { at = index($i, "="); unit[substr($i, 1, at - 1)] = substr($i, at + 1) }
      name = unit["Id"] ~ /socket$/ ? unit["Triggers"] : unit["Id"]
      if (!sub(/\.service$/, "", name) || name ~ / |getty|wait-online/) next
      if (unit["Id"] ~ /service$/ && unit["SubState"] == "running" && name !~ /^user@/) print "start/" name "\t" boot " " unit["InvocationID"]
      is_wanted = unit["WantedBy"] unit["RequiredBy"] != ""
      is_by_hand = unit["UnitFileState"] ~ /^(disabled|masked)/ && !is_wanted
      is_on_demand = unit["TriggeredBy"] != "" || unit["BusName"] != "" && !is_wanted
      is_needed = unit["Id"] ~ /service$/ && !is_on_demand && (unit["UnitFileState"] == "enabled" || is_by_hand)
      count = split(name " " (unit["Id"] ~ /socket$/ ? "" : unit["Names"]), names, " ")
      for (i = 1; i <= count; i++) {
        sub(/\.service$/, "", names[i])
        print "service/" names[i] "\t" (unit["SubState"] == "exited" ? "done" : "running") (is_needed ? "" : "\toptional")
      }
    }' | sort -u
}

# Prints the kernel settings that pods need. A second word is the kernel's default, where that is fixed.
sysctls_of_pods() {
  printf '%s\n' 'net.ipv4.ip_forward 0' net.ipv6.conf.all.forwarding net.bridge.bridge-nf-call-iptables \
    'net.ipv4.ip_nonlocal_bind 0' 'vm.max_map_count 65530' vm.nr_hugepages 'fs.inotify.max_user_instances 128' \
    fs.inotify.max_user_watches 'fs.aio-max-nr 65536' net.core.somaxconn net.core.rmem_max net.core.wmem_max \
    net.ipv4.neigh.default.gc_thresh3 kernel.pid_max user.max_user_namespaces
}

# Sites lower these settings on purpose, so only a value below its minimum is a loss. Of a range, its size counts. Of the
# three sizes of a buffer, the largest counts.
sysctls_above_minimum() {
  printf '%s\n' 'net.netfilter.nf_conntrack_max 32768' 'net.netfilter.nf_conntrack_tcp_timeout_established 600' \
    'net.netfilter.nf_conntrack_udp_timeout 5' 'net.ipv4.ip_local_port_range 5000' 'net.ipv4.ip_default_ttl 16' \
    'net.ipv4.tcp_rmem 131072' 'net.ipv4.tcp_wmem 131072' 'net.ipv4.tcp_window_scaling 1' 'net.ipv4.tcp_retries2 3' \
    'net.ipv4.tcp_max_syn_backlog 64' 'fs.file-max 65536' 'fs.nr_open 65536' 'kernel.threads-max 4096' |
    awk '{
      name = $1; minimum = $2; file = name; gsub(/\./, "/", file)
      if ((getline <("/proc/sys/" file)) > 0)
        print "sysctl/" name "\t" ((NF == 2 ? $2 - $1 : $NF) >= minimum + 0 ? "at least " minimum : "")
    }'
}

# Prints the kernel settings that the command of a container names, such as the init container of Elasticsearch.
sysctls_in_containers() {
  grep -ahos -e "$(sysctls_of_pods | cut -d ' ' -f 1 | grep -v forward)" /var/lib/containerd/*.bolt/meta.db \
    /var/lib/rancher/*/agent/containerd/*.bolt/meta.db /var/lib/k0s/containerd/*.bolt/meta.db \
    /var/lib/containers/storage/*-containers/*/userdata/config.json | tr / . | sort -u
}
