# shellcheck shell=sh disable=SC2154  # files.sh, trial-boot.sh and kubelet-checks.sh set $work, $trial and $program.
# evenkeel include=kernel-checks.sh,machine-state.sh,boot-units.sh,boot-network.sh,scheduled-jobs.sh,static-pods.sh,kubelet-checks.sh,trial-boot.sh
# Checks the next start of what a node and its run need. The plan calls check_next_boot for each playbook that reboots.

check_next_boot() {
  in_parallel check_next_kernel check_next_services check_kubelet_at_boot check_new_boot_settings report_new_units \
    report_manual_settings
}

# Only new files count here. If a value differs from an older file, a program sets it at each boot.
check_new_boot_settings() { check_boot_settings /run/systemd/units/invocation:systemd-sysctl.service; }

check_next_kernel() {
  next=$(next_kernel)
  if find_grub; then check_newest_kernel "$next"; fi
  check_kernel_fallback
  check_return "$next"
  check_inhibitors
}

check_next_services() {
  check_reboot_allowed
  check_firewalls
  check_firewall_rules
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
    check_scheduled_jobs &
    { check_reboot; check_return "$(next_kernel)"; } &
    check_next_services
    check_unit_restarts
    check_boot_settings
    check_runtime_fit
    wait
  } | awk -F '\t' '$1 == "evenkeel-check" && $2 == "problem" { print "next-start/" $3 "\t" $4 }'
) 2>/dev/null

# check_boot_settings [FILE]: the last value wins. With FILE, only the settings in newer files count.
check_boot_settings() {
  values=$(systemd-analyze cat-config sysctl.d --no-pager 2>/dev/null | awk '/^# \/[^ ]*\.conf( -> .*)?$/ { file = $2 }
    /^[^#;].*=/ { gsub(/[ \t]/, ""); gsub("/", "."); sub(/^-/, ""); print $0, file }')
  sysctls_of_pods | while read -r name _; do
    line=$(echo "$values" | sed -n "s/^$name=//p" | tail -n 1)
    [ -n "$line" ] || continue
    present=$(cat "/proc/sys/$(echo "$name" | tr . /)" 2>/dev/null) || continue
    [ $# = 0 ] || [ -n "$(find -L "${line#* }" -prune -newer "$1" 2>/dev/null)" ] || continue
    if [ "$name" = net.ipv4.ip_forward ] && sets_up_kernel_itself; then continue; fi
    [ "${line% *}" -ge $((present - present / 10)) ] ||
      report_problem "sysctl/$name" "the next boot sets $name to ${line% *}" "fix ${line#* }"
  done
}

# containerd starts with these settings, but no pod would.
check_runtime_fit() (
  systemctl is-active --quiet containerd && systemctl is-active --quiet kubelet && containerd=$(unit_program containerd) || exit 0
  file=$(containerd_settings_file)
  settings=$("$containerd" ${file:+--config "$file"} config dump | tr "'" '"')
  if grep -q '^cgroupDriver: systemd' /var/lib/kubelet/config.yaml && echo "$settings" | grep -q 'SystemdCgroup = false' &&
    ! echo "$settings" | grep -q 'SystemdCgroup = true'; then
    report_problem containerd/cgroup-driver "the containerd and kubelet cgroup drivers would differ" "set SystemdCgroup = true"
  fi
  echo "$settings" | sed -n 's/^ *BinaryName = "\(..*\)"/\1/p' | while read -r name; do
    command -v "$name" >/dev/null || report_problem "program/$name" "containerd needs $name, which is missing" "restore it"
  done
)

# check_return VERSION: reports what would keep Evenkeel out after a reboot. It runs again after the steps before it.
check_return() {
  check_kernel "$1"
  check_firmware_entry
  check_mount_options
  check_encrypted_disks
  check_enabled ssh sshd systemd-networkd NetworkManager networking wicked
  check_ssh_start
  check_network_start
  check_default_target
}

check_kernel_fallback() {
  # A container has no kernel of its own.
  [ ! -e /run/systemd/container ] || { report_kexec "it is a container" && return; }
  obstacle=$(why_no_trial)
  [ -z "$obstacle" ] || report_warning no-way-back "no rollback if a new kernel fails: $obstacle" \
    "have console access ready"
  report_kexec "$obstacle"
  [ ! -e "$trial/kernel" ] || [ -e "$trial/ahead" ] || [ -e "$trial/unproven" ] || report_warning trial-failed \
    "the kernel $(cat "$trial/kernel") did not pass an earlier trial, so an older kernel is the default" \
    "the run retries that kernel; \`sh $trial/end\` restores GRUB's own default"
}

check_inhibitors() {
  holders=$(shutdown_inhibitors)
  [ -z "$holders" ] || report_problem reboot-inhibited "a process is inhibiting reboot: $holders" "wait for it to finish"
}

# Since Linux 5.17, ext4 and XFS read their options before they open the device. So a mount of a missing device tests them.
check_mount_options() {
  findmnt --fstab --raw --noheadings --output SOURCE,TARGET,FSTYPE,OPTIONS,FS-OPTIONS 2>/dev/null |
    while read -r device point type options own_options; do
      case ,$options, in *,noauto,* | *,nofail,* | *,x-systemd.automount,* | *bind,*) continue ;; esac
      case $type in ext[234] | xfs | btrfs | vfat) ;; *) continue ;; esac
      fix="fix that line, or add the nofail option"
      if [ -n "$own_options" ] && mount --no-mtab -t "$type" -o "$own_options" /dev/evenkeel-none /tmp 2>&1 |
        grep -Eq 'bad option|Unknown parameter|Bad value'; then
        report_problem fstab-option "$type rejects the options $own_options for $point in /etc/fstab" "$fix"
      fi
      actual=$(findmnt --noheadings --first-only --output FSTYPE --mountpoint "$point") || continue
      if [ "$point" = / ] || [ -e /run/systemd/container ]; then continue; fi
      if [ "${actual%[234]}" != "${type%[234]}" ] || ! device_exists "$device"; then
        report_problem fstab-device-missing "$point is mounted with a different device or type than /etc/fstab specifies" "$fix"
      fi
    done
}

# A disk that clevis, a TPM or a script unlocks needs no key file.
check_encrypted_disks() {
  grep -sEv '^[[:space:]]*(#|$)' /etc/crypttab | tr -d '"' | while read -r name device key options; do
    case ,$options, in *,noauto,* | *,nofail,* | *,keyscript=* | *-device=* | *pkcs11*) continue ;; esac
    fix="fix that line in /etc/crypttab, or add the nofail option"
    case $key in '' | - | none) key=/etc/cryptsetup-keys.d/$name.key ;; esac
    if ! device_exists "$device"; then
      report_problem "crypttab/$name" "the encrypted disk $name is missing, so the boot would hang" "$fix"
    elif [ ! -e "$key" ] && [ "${key%:*}" = "$key" ] && ! command -v clevis >/dev/null &&
      ! cryptsetup luksDump "$(findfs "$device")" 2>/dev/null | grep -q systemd-tpm2; then
      report_problem "crypttab/$name" "the encrypted disk $name has no key file, so the boot would ask for a passphrase" "$fix"
    fi
  done
}

# The firmware starts the file in EFI/BOOT if that of its entry is missing. fwupd chooses one boot for its own updates.
check_firmware_entry() (
  set +e
  find_grub && folder=$(efi_partition) && [ -n "$folder" ] && entries=$(efibootmgr --verbose 2>/dev/null) || exit 0
  entry() { echo "$entries" | grep "^Boot$(echo "$entries" | sed -n "s/^$1: //p" | grep . || echo none)[* ]"; }
  fix="run \`$grub-install\`, or reinstall the GRUB and shim packages"
  if entry BootNext | grep -vxF "$(entry BootCurrent)" | grep -qiv fwup; then
    report_problem firmware-entry "the firmware will use a different entry on the next boot" "run \`efibootmgr --delete-bootnext\`"
  fi
  loader=$(entry BootCurrent | grep -io '\\EFI\\[^)]*\.efi' | head -n 1 | tr '\134' /)
  [ -n "$loader" ] || exit 0
  if [ ! -s "$folder$loader" ] && [ -z "$(find "$folder/EFI/BOOT" -iname 'boot*.efi' -size +0 2>/dev/null)" ]; then
    report_problem firmware-entry "$folder$loader is missing, but the firmware used it for the current boot" "$fix"
  fi
  uuid=$(sed -n 's/^search.* \([0-9a-f-]\{36\}\)\b.*/\1/p' "$folder${loader%/*}/grub.cfg" 2>/dev/null | head -n 1)
  [ -z "$uuid" ] || device_exists "UUID=$uuid" ||
    report_problem firmware-entry "$folder${loader%/*}/grub.cfg references the missing file system $uuid" "$fix"
)

check_ssh_start() (
  server=$(command -v sshd) && [ -e /etc/ssh/sshd_config ] || exit 0
  user=${SUDO_USER:-root}
  fix="fix /etc/ssh/sshd_config, and reload sshd"
  if ! settings=$("$server" -T -C "user=$user,host=localhost,addr=127.0.0.1" 2>&1); then
    # The unit makes this folder.
    case $settings in *'privilege separation directory'*) exit 0 ;; esac
    report_problem sshd/start "sshd would fail to restart: $(echo "$settings" | head -n 1 | tr -d '\r')" "$fix"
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
  [ -z "$refusal" ] || report_problem sshd/login "after a restart, sshd might lock out $user because of $refusal" "$fix"
)

# matches WORDS PATTERNS: true if one of the words fits one of the patterns.
# shellcheck disable=SC2254  # The patterns must not be quoted.
matches() (
  set -f
  for word in $1; do for pattern in $2; do case $word in $pattern) exit 0 ;; esac; done; done
  exit 1
)

# `setenforce 0` lasts only until the next boot.
check_selinux() {
  [ "$(getenforce 2>/dev/null)" = Permissive ] && grep -Eqsi '^ *SELINUX="?enforcing' /etc/selinux/config || return 0
  grep -qw enforcing=0 /proc/cmdline ||
    report_problem starts-at-boot/selinux "SELinux is permissive, but will be enforcing after the next boot" \
      "set SELINUX=permissive in /etc/selinux/config, or run \`setenforce 1\` and test the node"
}

check_runtime_start() (
  if [ -s /etc/docker/daemon.json ] && systemctl is-active --quiet docker && ! answer=$(dockerd --validate 2>&1) &&
    dockerd --help 2>&1 | grep -q -e --validate; then
    report_problem docker/start "dockerd would fail to restart: $(echo "$answer" | last_error)" "fix daemon.json"
  fi
  if command -v crio >/dev/null && systemctl is-active --quiet crio && ! answer=$(crio config 2>&1 >/dev/null); then
    report_problem crio/start "CRI-O would fail to restart: $(echo "$answer" | last_error)" "fix /etc/crio"
  fi
  systemctl is-active --quiet containerd && containerd=$(unit_program containerd) || exit 0
  settings=$(containerd_settings_file)
  fix="fix ${settings:-/etc/containerd/config.toml}"
  if ! answer=$("$containerd" ${settings:+--config "$settings"} config dump 2>&1); then
    report_problem containerd/start "containerd would fail to restart: $(echo "$answer" | last_error)" "$fix"
  elif echo "$answer" | grep -Eq '^disabled_plugins.*\bcri\b' && ctr plugins list 2>/dev/null | grep -Eq ' cri .* ok *$'; then
    report_problem containerd/start "containerd would start without its cri plugin, which the kubelet needs" "$fix"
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
    report_warning "lost/$key" "${key%%/*} ${key#*/} appears to be configured manually, so a reboot would lose it" \
      "make the change persistent, or waive this finding if the change is unnecessary or made by a pod"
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
