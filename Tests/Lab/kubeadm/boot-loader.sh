#!/bin/bash
# A stand-in for the programs that boot a kernel. It acts by the name under which it is called.
# A machine of this lab has the kernel of its host, so only /proc/cmdline and `uname -r` show another one.
set -eu
grub=/boot/grub loaded=/boot/kexec-loaded

kernels() { find /boot -name 'vmlinuz-*' -printf '%f\n' | cut -d - -f 2- | sort -rV; }

case ${0##*/} in
uname) if [ "$*" = -r ]; then sed 's,.*/vmlinuz-\([^ ]*\).*,\1,' /proc/cmdline; else exec /bin/uname "$@"; fi ;;
kexec) printf '%s\n' "$@" | grep ^BOOT_IMAGE= >$loaded ;;
grub-probe | grub-script-check) ;;
grub-editenv)
  case $2 in
  list) cat "$1" ;;
  set) echo "$3" >"$1" ;;
  *) : >"$1" ;;
  esac
  ;;
update-grub)
  {
    echo '# 00_header, custom.cfg, boot_once=true'
    for kernel in $(kernels); do printf '%s\n' "menuentry 'Lab' --id lab-$kernel {" "linux /boot/vmlinuz-$kernel ro" '}'; done
  } >$grub/grub.cfg
  ;;
# Prints the command line of the next boot.
grub)
  if [ -e $loaded ]; then cat $loaded && exec rm $loaded; fi
  kernel=$(sed -n "s/.*set default='lab-\([^']*\)'.*/\1/p" $grub/custom.cfg 2>/dev/null || :)
  if [ -z "$kernel" ] || grep -q evenkeel-trial $grub/grubenv; then kernel=$(kernels | head -n 1); fi
  : >$grub/grubenv
  echo "BOOT_IMAGE=/boot/vmlinuz-$kernel ro"
  ;;
esac
