# shellcheck shell=sh disable=SC2154  # packages.sh sets $manager.
# evenkeel include=packages.sh
# Tells `evenkeel facts` which updates are pending. It needs no root, and asks no package source.

# Prints `updates TIME NAME...`, with the time of the package lists, and `security NAME...` if a source marks these.
# Prints nothing if a list is missing or older than a week, or if the package manager fails.
print_pending_updates() (
  open_package_manager
  # shellcheck disable=SC2034  # rpm.sh reads it.
  [ "$manager" != dnf ] || dnf_options="--cacheonly --setopt=cachedir=$(dnf_cache)"
  refreshed=$("${manager}_refreshed") || exit
  [ $(($(date +%s) - ${refreshed:-0})) -le $((7 * 86400)) ] || exit
  names=$("${manager}_pending") || exit
  printf 'updates\t%s\t%s\n' "$refreshed" "$(echo "$names" | paste -s)"
  "${manager}_knows_security" || exit
  names=$("${manager}_pending" security) || exit
  printf 'security\t%s\n' "$(echo "$names" | paste -s)"
)
