# shellcheck shell=sh disable=SC2154  # files.sh, trial-boot.sh and kubelet-checks.sh set $work, $trial and $program.
# Checks the next start of what a node and its run need. The plan calls check_next_boot for each playbook that reboots.

check_next_boot() {
  next=$(next_kernel)
  if find_grub; then check_newest_kernel "$next"; fi
  check_way_back
  check_return "$next"
  check_inhibitors
  check_next_services
  check_kubelet_at_boot
  report_manual_settings
}

check_next_services() {
  check_reboot_allowed
  check_firewalls
  check_selinux
  check_runtime_start
}

# Prints the problems of the next start as lines of the machine's state. Only a new one counts, so these checks may also
# report what a site has made work in another way.
next_start_findings() (
  [ "$(id -u)" = 0 ] || exit 0
  set +e
  {
    check_kubelet_at_boot &
    check_own_servers &
    check_programs &
    { check_reboot; check_return "$(next_kernel)"; } &
    check_next_services
    check_unit_restarts
    check_boot_settings
    check_runtime_fit
    wait
  } | awk -F '\t' '$1 == "evenkeel-check" && $2 == "problem" { print "next-start/" $3 "\t" $4 }'
) 2>/dev/null

check_reboot_allowed() {
  for unit in reboot.target systemd-reboot.service; do
    [ "$(unit_property $unit LoadState)" != masked ] ||
      report_problem reboot-masked "systemd refuses a reboot, because $unit is masked" "run \`systemctl unmask $unit\`"
  done
}

# A running service does not notice that its program or one of its libraries is gone.
check_programs() {
  systemctl list-units --type service --state running --plain --no-legend --full | awk '{ print $1 }' |
    xargs -r -d '\n' systemctl show --property ExecStart -- | sed -n 's/^ExecStart={ path=\(\/[^ ]*\) .*/\1/p' |
    while read -r file; do
      [ -x "$file" ] || report_problem "program$file" "a running service starts $file, which is missing" "restore it"
      ldd "$file" | awk '/=> not found/ { print $1 }' | while read -r name; do
        # A unit can name its own folder of libraries, which ldd does not know.
        grep -qs "/${name}[^/]* (deleted)" /proc/[0-9]*/maps || continue
        report_problem "program$file/$name" "a running service starts $file, which needs the missing $name" "restore it"
      done
    done
}

# The shims of all containers are in containerd's control group. Only systemd starts a kubelet again that has ended.
check_unit_restarts() {
  for unit in kubelet containerd docker; do
    systemctl is-active --quiet $unit || continue
    [ "$(unit_property $unit Restart)" != no ] ||
      report_problem "$unit/restart" "systemd would not start $unit again after a crash" "set Restart=always"
    [ $unit != containerd ] || [ "$(unit_property $unit KillMode)" = process ] ||
      report_problem "$unit/kill-mode" "a restart of $unit would end all containers" "set KillMode=process"
  done
}

# systemd reads these files in the order of their names, and the last value wins.
check_boot_settings() {
  values=$(find /usr/lib/sysctl.d /etc/sysctl.d -name '*.conf' | awk -F / '{ files[$NF] = $0 } END { for (name in files) print name, files[name] }' |
    sort | cut -d ' ' -f 2 | xargs -r cat | tr -d ' \t' | tr / .)
  sysctls_of_pods | while read -r name _; do
    next=$(echo "$values" | sed -n "s/^-*$name=//p" | tail -n 1)
    [ -n "$next" ] || continue
    present=$(cat "/proc/sys/$(echo "$name" | tr . /)") || continue
    [ "$next" -ge $((present - present / 10)) ] ||
      report_problem "sysctl/$name" "the next boot lowers $name to $next" "correct the file in /etc/sysctl.d"
  done
}

# containerd starts with these settings, but no pod would.
check_runtime_fit() (
  systemctl is-active --quiet containerd && systemctl is-active --quiet kubelet && containerd=$(unit_program containerd) || exit 0
  file=$(containerd_settings_file)
  settings=$("$containerd" ${file:+--config "$file"} config dump | tr "'" '"')
  if grep -q '^cgroupDriver: systemd' /var/lib/kubelet/config.yaml && echo "$settings" | grep -q 'SystemdCgroup = false' &&
    ! echo "$settings" | grep -q 'SystemdCgroup = true'; then
    report_problem containerd/cgroup-driver "containerd would use another cgroup driver than the kubelet" "set SystemdCgroup = true"
  fi
  echo "$settings" | sed -n 's/^ *BinaryName = "\(..*\)"/\1/p' | while read -r name; do
    command -v "$name" >/dev/null || report_problem "program/$name" "containerd needs $name, which is missing" "restore it"
  done
)

# check_return VERSION: reports what would keep Evenkeel out after a reboot. It runs again after the steps before it.
check_return() {
  check_kernel "$1"
  check_mount_options
  check_enabled ssh sshd systemd-networkd NetworkManager networking wicked
  check_ssh_start
  check_network_start
  target=$(readlink /etc/systemd/system/default.target || :)
  case ${target##*/} in rescue.target | emergency.target | poweroff.target | reboot.target)
    report_problem default-target "the machine boots into ${target##*/}" "run \`systemctl set-default multi-user.target\`"
    ;;
  esac
}

check_way_back() {
  # A container has no kernel of its own.
  [ ! -e /run/systemd/container ] || return 0
  obstacle=$(why_no_trial)
  [ -z "$obstacle" ] || report_warning no-way-back "there is no way back from a new kernel that fails: $obstacle" \
    "have the machine's console at hand"
  [ ! -e "$trial/kernel" ] || report_warning trial-failed \
    "the kernel $(cat "$trial/kernel") has not passed an earlier trial, so an older one is the default" \
    "the run tries it again; \`sh $trial/end\` gives GRUB its own default"
}

check_inhibitors() {
  holders=$(shutdown_inhibitors)
  [ -z "$holders" ] || report_problem reboot-inhibited "a program forbids a reboot: $holders" "wait until it has ended"
}

# Since Linux 5.17, ext4 and XFS read their options before they open the device. So a mount of a missing device tests them.
check_mount_options() {
  findmnt --fstab --raw --noheadings --output SOURCE,TARGET,FSTYPE,OPTIONS,FS-OPTIONS 2>/dev/null |
    while read -r device point type options own_options; do
      case ,$options, in *,noauto,* | *,nofail,* | *,x-systemd.automount,* | *bind,*) continue ;; esac
      case $type in ext[234] | xfs | btrfs | vfat) ;; *) continue ;; esac
      fix="correct that line, or give it the option nofail"
      if [ -n "$own_options" ] && mount --no-mtab -t "$type" -o "$own_options" /dev/evenkeel-none /tmp 2>&1 |
        grep -Eq 'bad option|Unknown parameter|Bad value'; then
        report_problem fstab-option "$type refuses the options $own_options of $point in /etc/fstab" "$fix"
      fi
      actual=$(findmnt --noheadings --first-only --output FSTYPE --mountpoint "$point") || continue
      if [ "$point" = / ] || [ -e /run/systemd/container ]; then continue; fi
      if [ "${actual%[234]}" != "${type%[234]}" ] || ! device_exists "$device"; then
        report_problem fstab-device-missing "$point is mounted, but not from the device or with the type in /etc/fstab" "$fix"
      fi
    done
}

check_ssh_start() (
  server=$(command -v sshd) && [ -e /etc/ssh/sshd_config ] || exit 0
  user=${SUDO_USER:-root}
  fix="correct /etc/ssh/sshd_config, and reload sshd"
  if ! settings=$("$server" -T -C "user=$user,host=localhost,addr=127.0.0.1" 2>&1); then
    # The unit makes this folder.
    case $settings in *'privilege separation directory'*) exit 0 ;; esac
    report_problem sshd/start "sshd would not start again: $(echo "$settings" | head -n 1 | tr -d '\r')" "$fix"
    exit 0
  fi
  # The settings that the running sshd has read are proven by this login.
  [ -n "$(find /etc/ssh/sshd_config* -type f -newer /run/sshd.pid 2>/dev/null)" ] || exit 0
  values() { echo "$settings" | sed -n "s/^$1 //p" | sed 's/@.*//'; }
  refusal=
  if ports=$(ss -Hltnp 2>/dev/null | awk '/"sshd"/ { print $4 }' | grep .); then
    matches "$ports" "$(values listenaddress | sed -E 's/^(0.0.0.0|\[::\])/*/; s/[][]/?/g')" || refusal=ListenAddress/Port
  fi
  [ "$(values pubkeyauthentication)" = yes ] || refusal=PubkeyAuthentication
  [ "$user:$(values permitrootlogin)" != root:no ] || refusal=PermitRootLogin
  [ -z "$(values allowusers)" ] || matches "$user" "$(values allowusers)" || refusal=AllowUsers
  [ -z "$(values allowgroups)" ] || matches "$(id -Gn "$user")" "$(values allowgroups)" || refusal=AllowGroups
  if matches "$user" "$(values denyusers)"; then refusal=DenyUsers; fi
  [ -z "$refusal" ] || report_problem sshd/login "after its next start, sshd might keep $user out, because of $refusal" "$fix"
)

# matches WORDS PATTERNS: true if one of the words fits one of the patterns.
# shellcheck disable=SC2254  # The patterns must not be quoted.
matches() (
  set -f
  for word in $1; do for pattern in $2; do case $word in $pattern) exit 0 ;; esac; done; done
  exit 1
)

check_network_start() (
  fix="correct the network settings"
  if command -v netplan >/dev/null && netplan get 2>&1 >/dev/null | grep -Eq 'Error in network|Invalid YAML'; then
    report_problem network/start "netplan refuses its settings" "see \`netplan get\`"
  fi
  if [ -s /run/network/ifstate ] && command -v ifquery >/dev/null && ! ifquery --list >/dev/null 2>&1; then
    report_problem network/start "ifup refuses /etc/network/interfaces" "see \`ifquery --list\`"
  fi
  link=$(ip -o address 2>/dev/null | awk -v own="${NODE_ADDRESS:-}/" 'index($4, own) == 1 { print $2; exit }')
  [ -n "$link" ] || link=$(default_route_links | head -n 1)
  [ -n "$link" ] && [ ! -e /run/systemd/container ] || exit 0
  address=$(fixed_addresses "$link" | head -n 1)
  if [ -n "$address" ] && ! is_in_boot_files "${address%/*}" && ! uses_dhcp "$link"; then
    report_problem network/address "no settings file has the address $address of $link, so a boot would lose it" "$fix"
  fi
  file=$(sed -n 's/^NETWORK_FILE=//p' "/run/systemd/netif/links/$(cat "/sys/class/net/$link/ifindex")" 2>/dev/null || :)
  [ -n "$file" ] || exit 0
  names=$(sed -n 's/^Name=\([^!]\)/\1/p' "$file" 2>/dev/null) || names=none
  [ -z "$names" ] || matches "$link $(ip link show "$link" | sed -n 's/ *altname //p')" "$names" ||
    report_problem network/start "$file has set up $link, but is gone or names another interface now" "$fix"
)

# uses_dhcp LINK: an address looks fixed if its lease has no end.
uses_dhcp() { ip route show dev "$1" | grep -q 'proto dhcp' || grep -qsx 'dhclient\|dhcpcd' /proc/[0-9]*/comm; }

check_firewalls() {
  for unit in firewalld nftables iptables netfilter-persistent; do
    [ -n "$(find /etc/systemd/system/*.wants -name "$unit.service" 2>/dev/null)" ] || continue
    [ "$(unit_property $unit UnitFileState):$(unit_property $unit ActiveState)" = enabled:inactive ] || continue
    report_problem "starts-at-boot/$unit" "the firewall $unit is stopped, but starts at the next boot" \
      "run \`systemctl disable $unit\`, or start it and test the node"
  done
}

# `setenforce 0` lasts only until the next boot.
check_selinux() {
  [ "$(getenforce 2>/dev/null)" = Permissive ] && grep -Eqsi '^ *SELINUX="?enforcing' /etc/selinux/config || return 0
  grep -qw enforcing=0 /proc/cmdline ||
    report_problem starts-at-boot/selinux "SELinux is permissive, but enforces its policy after the next boot" \
      "set SELINUX=permissive in /etc/selinux/config, or run \`setenforce 1\` and test the node"
}

check_runtime_start() (
  if [ -s /etc/docker/daemon.json ] && systemctl is-active --quiet docker && ! answer=$(dockerd --validate 2>&1) &&
    dockerd --help 2>&1 | grep -q -e --validate; then
    report_problem docker/start "dockerd would not start again: $(echo "$answer" | last_error)" "correct daemon.json"
  fi
  if command -v crio >/dev/null && systemctl is-active --quiet crio && ! answer=$(crio config 2>&1 >/dev/null); then
    report_problem crio/start "CRI-O would not start again: $(echo "$answer" | last_error)" "correct /etc/crio"
  fi
  systemctl is-active --quiet containerd && containerd=$(unit_program containerd) || exit 0
  settings=$(containerd_settings_file)
  fix="correct ${settings:-/etc/containerd/config.toml}"
  if ! answer=$("$containerd" ${settings:+--config "$settings"} config dump 2>&1); then
    report_problem containerd/start "containerd would not start again: $(echo "$answer" | last_error)" "$fix"
  elif echo "$answer" | grep -Eq '^disabled_plugins.*\bcri\b' && ctr plugins list 2>/dev/null | grep -Eq ' cri .* ok *$'; then
    report_problem containerd/start "containerd would start without its plugin cri, which the kubelet needs" "$fix"
  fi
)

check_kubelet_at_boot() (
  systemctl is-active --quiet kubelet || exit 0
  make_work_folder
  # Some sites run the kubelet in a container.
  read_kubelet_unit && [ "${program##*/}" = kubelet ] || exit 0
  name=$(grep -sx '[^# ]\+' /etc/hostname | grep -v '^localhost' || :)
  [ ! -d /run/cloud-init ] || name=
  check_present_kubelet "$program" "$(kubelet_option --config)" "$name"
)

# is_in_boot_files TEXT: true if a file that sets something up at boot has this word.
is_in_boot_files() {
  grep -RhsIwF -e "$1" /etc/fstab /etc/systemd /etc/netplan /etc/network /etc/NetworkManager /etc/sysconfig /etc/wicked \
    /etc/rc.local /etc/rc.d /etc/init.d /etc/crontab /etc/cron.d /var/spool/cron /etc/udev/rules.d /etc/tuned \
    /etc/keepalived /usr/lib/systemd/network /proc/cmdline | grep -qv '^[[:space:]]*#'
}

# These are warnings, because a script or a pod might make the thing at boot. The comparison after the reboot decides.
report_manual_settings() {
  machine_parts "$(sysctls_in_containers)" | while IFS=$(printf '\t') read -r key value is_optional; do
    if [ -n "$is_optional" ] || [ "$value" = "done" ]; then continue; fi
    is_manual "${key%%/*}" "${key#*/}" "$value" || continue
    report_warning "lost/$key" "${key%%/*} ${key#*/} seems to be set up by hand, so a reboot would lose it" \
      "make it permanent; if it may be lost, or if a pod makes it, waive this finding"
  done
}

# is_manual KIND NAME VALUE
is_manual() {
  # The host of a container makes its mounts, its network and its kernel settings.
  [ ! -e /run/systemd/container ] || return 1
  case $1 in
  mount)
    [ -n "$2" ] && ! is_in_boot_files "/$2" && [ -z "$(unit_property "/$2" FragmentPath)" ] &&
      [ "$(findmnt --noheadings --output FSTYPE "/$2")" != zfs ] && [ "${2##*/}" != kubelet ]
    ;;
  address) ! is_in_boot_files "${2%/*}" ;;
  route)
    # These network plugins make their routes as a person would.
    [ "$2" != default ] && [ -n "$(ip route show "$2" proto boot 2>/dev/null)" ] && [ ! -d /run/flannel ] &&
      [ ! -d /run/cilium ] && ! is_in_boot_files "${2%/*}"
    ;;
  module)
    # k3s, RKE2, k0s and Docker load br_netfilter themselves.
    [ -e "/sys/module/$2/initstate" ] && aliases=$(modinfo -F alias "$2" 2>/dev/null) && [ -z "$aliases" ] &&
      ! is_loaded_at_boot "$2" && ! is_in_boot_files "$2" && ! sets_up_kernel_itself
    ;;
  sysctl)
    default=$(sysctls_of_pods | sed -n "s/^$2 //p")
    [ -n "$default" ] && [ "$3" -gt "$default" ] && ! is_in_boot_files "$2" &&
      ! grep -qs "^[- ]*$2 *= *$3\\b" /etc/sysctl.conf /etc/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf /usr/lib/tuned/*/*.conf &&
      { [ "$2" != net.ipv4.ip_forward ] || ! sets_up_kernel_itself; }
    ;;
  service) [ -z "$(find /etc/systemd/system -type l -name "$2.service")" ] && is_started_by_hand "$2" ;;
  *) false ;;
  esac
}

sets_up_kernel_itself() { [ -d /run/k3s ] || [ -d /run/k0s ] || [ -d /run/docker ]; }
