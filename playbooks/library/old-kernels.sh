# shellcheck shell=sh
# evenkeel include=packages.sh,reboot.sh,selection.sh
# Removes the kernels that a machine with apt no longer needs. dnf and SUSE's purge-kernels.service do that by themselves.

# remove_old_kernels PREVIOUS: removes the kernels of the running kind that are older than both the running one and
# PREVIOUS, which is the rollback target. A kernel stays if it is on hold, or if another package needs it.
remove_old_kernels() (
  open_package_manager
  [ "${manager:?}" = apt ] || exit 0
  wait_for_lock
  : >"${scratch:?}/offered"
  apt_use_files
  for file in /boot/vmlinuz-[0-9]*; do
    [ -e "$file" ] || continue
    version=${file#/boot/vmlinuz-}
    [ "$(newest_kernel "$version")" = "$(newest_kernel "$(uname -r)")" ] || continue
    is_newer_kernel "$1" "$version" || continue
    is_newer_kernel "$(uname -r)" "$version" || continue
    # The kinds of one version share a package with headers, whose name lacks the kind.
    if purge_kernel_packages "$version"; then
      purge_kernel_packages "${version%%-[a-z]*}" "${version%%-[a-z]*}-common" || :
    fi
  done
)

# purge_kernel_packages ENDING...: purges the packages linux-*-ENDING. Fails if they stay.
purge_kernel_packages() {
  for ending; do deb_installed_names | matching_names "linux-*-$ending"; done | sort >"$scratch/names"
  [ -s "$scratch/names" ] && ! deb_holds | grep -qxFf "$scratch/names" || return
  # shellcheck disable=SC2046  # Each name is one argument.
  set -- $(cat "$scratch/names")
  apt_dry --simulate purge "$@" | sed -n 's/^\(Purg\|Remv\|Inst\) \([^ :]*\).*/\2/p' | sort | cmp -s "$scratch/names" - || return
  apt_with_lock purge "$@" || exit
}
