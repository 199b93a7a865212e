#!/bin/bash
# apt-cases.sh SECURITY-SOURCE: applies and rolls back the real security updates of this system.
set -euo pipefail
# shellcheck source=machine.sh
. /opt/machine.sh
# shellcheck disable=SC2016  # dpkg fills in these fields.
state() {
  { dpkg-query --show --showformat='${Package} ${Version} ${Status}\n' && apt-mark showauto | sed 's/$/ automatic/'; } | sort
}

# round NAME: installs the last plan, and takes it back.
round() {
  install_plan
  expect "$1: the planned packages change, and no others" "$planned" "$(changed_since /tmp/before)"
  undo
  expect "$1: all versions and marks are back" "$(cat /tmp/before)" "$(state)"
}

SECURITY_ONLY=yes plan
expect 'security updates need a security suite' selection-invalid "$(findings problem)"
echo "deb $1 main" >>/etc/apt/sources.list
expect 'a missing list makes the pending updates unknown' '' "$(library '' 'print_pending_updates || :')"

# An update from another source is no security update, even if it is newer than one.
apt-get update -qq
mkdir -p /srv/site/tree/DEBIAN && cd /srv/site
for name in socat "$(apt list --upgradable 2>/dev/null | sed -n '$s,/.*,,p')"; do
  printf 'Package: %s\nVersion: 99:1\nArchitecture: %s\nMaintainer: x <x@example.org>\nDescription: x\n' "$name" \
    "$(dpkg --print-architecture)" >tree/DEBIAN/control
  dpkg-deb --build tree "$name.deb" >/dev/null
  dpkg-deb --field "$name.deb"
  printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$name.deb" "$(stat -c %s "$name.deb")" "$(sha256sum <"$name.deb" | cut -c -64)"
done >Packages
echo 'deb [trusted=yes] copy:/srv/site ./' >/etc/apt/sources.list.d/site.list
apt-get update -qq
apt-mark auto libc-bin libc6 libssl3* >/dev/null
state >/tmp/before

cat >/etc/apt/apt.conf.d/99security <<'END'
#clear Unattended-Upgrade::Origins-Pattern;
Unattended-Upgrade::Origins-Pattern { "origin=Debian,label=Debian-Security"; };
END
reference=$(unattended-upgrade --dry-run --verbose 2>&1 | sed -n 's/^Packages that will be upgraded: //p' | tr ' ' '\n' | sort)
apt-get clean
[ -n "$reference" ] || { echo "FAILED: the security suite has no update that the main suite lacks" && exit 1; }
planned=$(SECURITY_ONLY=yes plan)
echo "$(wc -l <<<"$planned") security updates"
expect 'SECURITY_ONLY selects what unattended-upgrade does' "$reference" "$planned"
expect 'the versions are those of the security suite' '' "$(grep 99:1 /tmp/plan || :)"
expect 'the facts have the same security updates' "$reference" "$(pending security)"
expect 'the facts have the other update too' "$(sort -u <<<"$reference"$'\nsocat')" "$(pending updates)"
SECURITY_ONLY=yes round 'security updates'

rm /etc/apt/sources.list.d/site.list
for name in $(grep -m 1 ssl <<<"$reference") $(tail -n 1 <<<"$reference"); do
  planned=$(ONLY_PACKAGES=$name plan)
  apt-cache depends --recurse --important "$name" | grep -vx -e ' .*' -e "$name" >/tmp/needed
  expect "$name brings only what it needs: ${planned//$'\n'/ }" "$name" "$(grep -vxFf /tmp/needed <<<"$planned")"
  ONLY_PACKAGES=$name round "$name"
done

expect 'an excluded package stays' '' "$(EXCLUDE_PACKAGES="${name%?}*" plan | grep -xF "$name" || :)"
planned=$(plan)
round 'all updates'
