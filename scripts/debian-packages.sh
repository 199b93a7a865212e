#!/usr/bin/env bash
# debian-packages.sh PACKAGE…: installs the given Debian packages if they are missing.
#
# PACKAGE:COMMAND, for example curl:curl, skips the package if COMMAND is already on the PATH.
set -euo pipefail

log() { printf 'debian-packages: %s\n' "$*"; }
fail() { log "$*" >&2; exit 1; }

[ $# -gt 0 ] || fail "usage: debian-packages.sh PACKAGE[:COMMAND]…"

# sshd and ip are in the sbin folders, which are not on every user's PATH.
PATH=$PATH:/usr/sbin:/sbin

is_present() {
    local package=${1%%:*} command=''
    [[ $1 != *:* ]] || command=${1#*:}
    [ "$(dpkg-query --show --showformat '${db:Status-Status}' "$package" 2>/dev/null)" != installed ] || return 0
    [ -n "$command" ] && command -v "$command" >/dev/null
}

missing=()
for wanted in "$@"; do
    is_present "$wanted" || missing+=("${wanted%%:*}")
done
[ ${#missing[@]} -gt 0 ] || exit 0

# A machine that has just booted often runs unattended-upgrades, which holds the lock.
install=(env DEBIAN_FRONTEND=noninteractive apt-get install -o DPkg::Lock::Timeout=300 --yes --no-install-recommends "${missing[@]}")
as_root=()
if [ "$(id -u)" != 0 ]; then
    sudo -n true 2>/dev/null || fail "missing ${missing[*]}: run  sudo apt-get install ${missing[*]}"
    as_root=(sudo -n)
fi

log=$(mktemp)
trap 'rm -f "$log"' EXIT

log "installing ${missing[*]}"
# Update the package lists only if the installation fails. An offline machine may have the packages in its cache.
if ! "${as_root[@]}" "${install[@]}" >"$log" 2>&1; then
    log "refreshing the package lists first"
    "${as_root[@]}" apt-get update >"$log" 2>&1 || fail "apt-get update failed: $(tail -n 1 "$log")"
    "${as_root[@]}" "${install[@]}" >"$log" 2>&1 ||
        fail "cannot install ${missing[*]}: $(grep -m 1 '^E:' "$log" || tail -n 1 "$log")"
fi
