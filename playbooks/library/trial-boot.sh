# shellcheck shell=sh disable=SC2154  # grub.sh and machine-state.sh set $grub, $grub_folder and $record.
# Boots a new kernel once, while the running one stays GRUB's default. Evenkeel calls this around each reboot.

# The trial's files are on the root file system, because the new kernel might mount no other.
trial=/etc/evenkeel-trial
trial_unit=/etc/systemd/system/evenkeel-trial.service

# Prints why a new kernel cannot be tried, or nothing.
why_no_trial() (
  if [ "$TRIAL_SECONDS" = 0 ]; then echo "the input TRIAL_BOOT is no"
  elif ! find_grub; then echo "the machine does not boot with GRUB"
  elif ! grep -q custom.cfg "$grub_folder/grub.cfg" || ! grep -q boot_once=true "$grub_folder/grub.cfg"; then
    echo "grub.cfg does not read custom.cfg and next_entry"
  elif [ -n "$(grub_next_entry)" ]; then echo "somebody has chosen the next boot with $grub-reboot"
  elif [ ! -w "$grub_folder" ] || [ ! -w /etc ]; then echo "$grub_folder or /etc is read-only"
  elif ! grub_can_save; then echo "GRUB cannot write $grub_folder/grubenv: it is damaged, or on LVM, RAID, ZFS or Btrfs"
  elif [ ! -s "$(grub_entry "$(uname -r)" | entry_files linux)" ]; then echo "GRUB has no entry for the running kernel"
  elif systemctl is-enabled --quiet kexec-load 2>/dev/null && grep -qs '^LOAD_KEXEC=.\?true' /etc/default/kexec; then
    echo "the machine reboots with kexec"
  fi
)

# GRUB must clear next_entry, or it would try the new kernel forever. On Btrfs, SUSE keeps it in the block env_block.
grub_can_save() {
  [ -s "$grub_folder/grubenv" ] && "$grub-editenv" "$grub_folder/grubenv" list >/dev/null 2>&1 || return 1
  [ -z "$("$grub-probe" --target=abstraction "$grub_folder/grubenv" 2>/dev/null || echo unknown)" ] || return 1
  case $(stat -f -c %T "$grub_folder/grubenv") in
  zfs) return 1 ;;
  btrfs) grep -q env_block "$grub_folder/grub.cfg" ;;
  esac
}

# write_whole FILE: writes standard input, so that a power cut leaves the old or the new file.
write_whole() {
  [ ! -e "$1" ] || cp -p "$1" "$1.new"
  cat >"$1.new"
  sync "$1.new"
  mv "$1.new" "$1"
}

# copy_entry ID TITLE: reads an entry, and prints a copy that saves nothing in GRUB's environment.
copy_entry() {
  sed -E -e "1{/--unrestricted/!s/.*//; s/.+/ --unrestricted/; s/.*/menuentry '$2' --id $1& {/;}" \
    -e '/^[[:space:]]*(savedefault|recordfail|initrdfail)$/s/.*/true/'
  echo boot
}

# The running kernel's entry gets the options with which it has booted. Those in the menu might be newer, and wrong.
known_entry() (
  options=$(sed -e 's/^BOOT_IMAGE=[^ ]* //' -e 's/ systemd.wants=evenkeel-trial.*rd.emergency=reboot//' /proc/cmdline)
  case $options in *[!-A-Za-z0-9\ _=.,:/@+]*) options='\2' ;; esac
  grub_entry "$(uname -r)" | sed -E "s|^([[:space:]]*[$]?linux[a-z0-9]*[[:space:]]+[^[:space:]]+)(.*)|\1 $options|" |
    copy_entry evenkeel-known "Evenkeel: last good kernel $(uname -r)"
)

# GRUB reaches the lines after `boot` only if it cannot load the kernel. panic= also makes Debian's initramfs restart the
# machine after an error, and the rd options do that for dracut.
# shellcheck disable=SC2016  # GRUB expands these variables.
trial_menu() {
  echo "# BEGIN evenkeel-trial: \`sh $trial/end\` removes these lines."
  echo 'if [ "$boot_once" != true -a "$evenkeel_known" != gone ]; then set default=evenkeel-known; fi'
  cat $trial/known-entry
  printf '%s\n' 'set evenkeel_known=gone' 'export evenkeel_known' 'configfile $prefix/grub.cfg' '}'
  grub_entry | copy_entry evenkeel-trial "Evenkeel: trial of kernel $1" |
    sed -E '/^[[:space:]]*[$]?linux/s/$/ systemd.wants=evenkeel-trial.service panic=10 rd.shell=0 rd.emergency=reboot/'
  printf '%s\n' reboot '}' '# END evenkeel-trial'
}

write_end_script() {
  write_whole $trial/end <<END
# Gives GRUB its own default again, and removes all files of the trial.
set -e
cd '$grub_folder'
if $grub-editenv "\$PWD/grubenv" list | grep -Eqx 'next_entry=(evenkeel-trial)?'; then
  $grub-editenv "\$PWD/grubenv" unset next_entry
fi
if [ -e custom.cfg ]; then sed -i --follow-symlinks '/^# BEGIN evenkeel-trial/,/^# END evenkeel-trial/d' custom.cfg; fi
[ -s custom.cfg ] || rm -f custom.cfg
rm -rf $trial $trial_unit
sync -f .
END
}

# keep_old_default VERSION: makes the running kernel the default, and adds an entry for the trial of this one.
keep_old_default() {
  mkdir -p $trial
  chmod 700 $trial
  write_end_script
  is_on_trial || known_entry | write_whole $trial/known-entry
  echo "$1" | write_whole $trial/kernel
  { grub_custom_lines | awk 1; trial_menu "$1"; } >$trial/custom.cfg
  "$grub-script-check" $trial/custom.cfg
  (umask 077 && write_whole "$(readlink -m "$grub_folder/custom.cfg")" <$trial/custom.cfg)
}

is_on_trial() { [ "$(cat $trial/kernel 2>/dev/null)" = "$(uname -r)" ]; }

end_trial() { [ ! -e $trial/end ] || sh $trial/end; }

# A person might uncordon the node while Evenkeel is dead. So the countdown asks the cluster, or looks for new pods.
write_countdown() {
  printf '%s\n' /var/log/pods/* /var/lib/docker/containers/* >$trial/pods
  {
    echo "node='$NODE' role='$ROLE' left=$TRIAL_SECONDS old_boot=$(cat /proc/sys/kernel/random/boot_id)"
    cat <<'END'
is_in_service() {
  case $role in etcd | controller) ss -Htn state established | awk '$4 !~ /127\.0\.0\.|\[::1\]/' | grep -q .; return ;; esac
  for login in /etc/kubernetes/kubelet.conf /var/lib/rancher/*/agent/kubelet.kubeconfig; do
    [ -e "$login" ] || continue
    answer=$(PATH=$PATH:/var/lib/rancher/rke2/bin timeout 20 kubectl --kubeconfig "$login" --cache-dir /run/evenkeel-trial \
      get node "$node" --output 'jsonpath={.spec.unschedulable}') || continue
    [ "$answer" != true ]
    return
  done
  printf '%s\n' /var/log/pods/* /var/lib/docker/containers/* | grep -v '[*]$' | grep -qvxFf "${0%/*}/pods"
}
while [ "$left" -gt 0 ]; do
  echo "Evenkeel has not logged in: the old kernel starts in $left s. To stay: systemctl stop evenkeel-trial"
  sleep $((left < 30 ? left : 30))
  left=$((left - 30))
done
[ -e "${0%/*}/end" ] && [ "$(cat /proc/sys/kernel/random/boot_id)" != "$old_boot" ] || exit 0
until is_in_service; do
  # A machine with an open SSH session needs no console, and somebody might work there.
  ss -Htnp state established | grep -q '"sshd' || exit 1
  sleep 5
done
sh "${0%/*}/end" || :
END
  } | write_whole $trial/countdown
  printf '%s\n' '[Unit]' 'Description=Way back from the trial of a kernel' DefaultDependencies=no IgnoreOnIsolate=yes \
    '[Service]' "ExecStart=/bin/sh $trial/countdown" StandardOutput=journal+console FailureAction=reboot-force |
    write_whole $trial_unit
}

# Runs before the last checks. If they find the new kernel broken, a power cut still starts the old one.
prepare_boot() {
  rm -f "$record/booted" "$record/failed"
  reason=$(reboot_reason)
  printf 'reboot\t%s\n' "${reason:-the playbook asks for it}" >>"$record/reboots"
  next=$(next_kernel)
  # Without GRUB, only a playbook that declares the input is known to mean the newest kernel.
  if find_grub || [ -n "${TRIAL_BOOT:-}" ]; then echo "$next"; fi >"$record/meant"
  [ "$(newest_kernel)" = "$(cat "$record/newest")" ] || check_newest_kernel "$next"
  if [ -z "$next" ] || { [ "$next" = "$(uname -r)" ] && ! is_on_trial; }; then
    end_trial
  elif obstacle=$(why_no_trial) && [ -n "$obstacle" ]; then
    report_warning no-way-back "there is no way back from the kernel $next: $obstacle" "have the console at hand"
    end_trial
  else
    keep_old_default "$next"
    echo trial
  fi
  check_fstab
  check_return "$next"
}

start_trial() {
  find_grub
  write_countdown
  "$grub-editenv" "$grub_folder/grubenv" set next_entry=evenkeel-trial
  sync -f "$grub_folder/grubenv" $trial
}

# Afterwards nothing tries the new kernel, and nothing resets the machine. The old kernel stays the default.
stop_countdown() {
  [ -e $trial_unit ] || return 0
  systemctl stop evenkeel-trial.service || ! systemctl is-active --quiet evenkeel-trial.service
  if find_grub && [ -z "$(grub_next_entry)" ]; then "$grub-editenv" "$grub_folder/grubenv" unset next_entry; fi
  rm $trial_unit
}

# Runs at the first login after a reboot. Prints `again` if an earlier call has reported the failure.
confirm_boot() {
  stop_countdown
  meant=$(cat "$record/meant" 2>/dev/null || :)
  if [ -z "$meant" ] || [ "$meant" = "$(uname -r)" ]; then
    if is_on_trial; then uname -r >"$record/booted"; fi
    return
  fi
  if [ -e "$record/failed" ]; then echo again; fi
  touch "$record/failed"
  if [ -e $trial/kernel ]; then
    report_problem trial-failed "the kernel $meant has failed its trial, and the machine went back to $(uname -r)" \
      "repair or remove the new kernel; until then the old one stays the default"
  else
    report_problem kernel-pinned "the machine runs the kernel $(uname -r), and not $meant" "correct its boot loader"
  fi
}

# Runs after the node's checks.
finish_trial() {
  stop_countdown
  if is_on_trial; then end_trial; fi
}
