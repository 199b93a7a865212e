#!/bin/bash
# Compares the selection of updates with that of this system's dnf, and rolls the updates back.
set -euo pipefail
# shellcheck source=machine.sh
. /opt/machine.sh
state() { rpm --query --all --queryformat '%{NAME} %{EVR}\n' | sort; }

# build FOLDER NAME VERSION [HEADER]
build() {
  printf '%s\n' "Name: $2" "Version: $3" 'Release: 1' 'Summary: x' 'License: x' 'BuildArch: noarch' 'AutoReqProv: no' "${4:-}" \
    %description x %install "mkdir -p %{buildroot}/site; echo $3 >%{buildroot}/site/$2" %files "/site/$2" >/tmp/spec
  rpmbuild -bb --quiet --define "_rpmdir $1" --define '__os_install_post %{nil}' /tmp/spec >/dev/null 2>&1
}

# advisory ID TYPE REFERENCE REFERENCE-TYPE PACKAGE
advisory() {
  echo "<update from='x' status='final' type='$2' version='1'><id>$1</id><title>x</title><issued date='2026-01-01 00:00:00'/>
    <references><reference href='x' id='$3' type='$4' title='x'/></references><pkglist><collection><name>x</name>
    <package name='$5' version='2' release='1' epoch='0' arch='noarch'><filename>$5-2-1.noarch.rpm</filename></package>
    </collection></pkglist></update>"
}

dnf --version | sed -n 1p
mkdir -p /etc/rpm /etc/dnf/vars /etc/yum.repos.d
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros.site
echo '%_pkgverify_level digest' >>/etc/rpm/macros.site
echo 9 >/etc/dnf/vars/releasever
printf '[site]\nname=site\nbaseurl=file:///srv/site\ngpgcheck=0\n' >/etc/yum.repos.d/site.repo
for name in shell server library editor plain; do build /srv/old $name 1; done
build /srv/site shell 2
build /srv/site shell 3 'Recommends: extras'
build /srv/site server 2 'Requires: library >= 2, helper'
for name in library editor plain helper extras; do build /srv/site $name 2; done
rpm --install /srv/old/noarch/* 2>/dev/null
createrepo_c --quiet /srv/site
state >/tmp/before

SECURITY_ONLY=yes plan
expect 'security updates need an updateinfo.xml' selection-invalid "$(findings problem)"
expect 'a missing list makes the pending updates unknown' '' "$(library '' 'print_pending_updates || :')"
echo "<updates>$(advisory SA-1 security CVE-2026-0001 cve shell; advisory SA-2 security CVE-2026-0002 cve server
  advisory BA-3 bugfix 7 bugzilla editor)</updates>" >/tmp/updateinfo.xml
modifyrepo_c /tmp/updateinfo.xml /srv/site/repodata
dnf makecache --quiet >/dev/null
expect 'the facts have all updates' "$(cut -d ' ' -f 1 /tmp/before)" "$(pending updates)"
expect 'the facts have the security updates' $'server\nshell' "$(pending security)"

# round INPUT ARGUMENT...: the input must install what `dnf upgrade` does with the arguments.
round() (
  dnf upgrade --assumeyes --quiet "${@:2}" >/dev/null 2>&1
  reference=$(state)
  state | cut -d " " -f 1 | xargs rpm --erase --nodeps 2>/dev/null
  rpm --install /srv/old/noarch/* 2>/dev/null
  export "${1?}"
  planned=$(plan)
  install_plan
  expect "$1 installs what dnf does: ${planned//$'\n'/ }" "$reference" "$(state)"
  expect "$1 installs what the plan lists" "$planned" "$(changed_since /tmp/before)"
  undo
  expect "$1 rolls back" "$(cat /tmp/before; echo 1)" "$(state; cat /site/shell)"
)
round SECURITY_ONLY=yes --security
round ADVISORIES=SA-2 --advisories=SA-2
round ADVISORIES=CVE-2026-0001 --cves=CVE-2026-0001
round ADVISORIES=BA-3,CVE-2026-0002,SA-9 --advisories=BA-3 --cves=CVE-2026-0002
expect 'an unknown advisory is named' selection-unmatched/SA-9 "$(findings unmatched)"
round 'ONLY_PACKAGES=se*,plain' 'se*' plain
round 'EXCLUDE_PACKAGES=sh*' '--exclude=sh*'
round SECURITY_ONLY=no
echo excludepkgs=editor >>/etc/dnf/dnf.conf
ONLY_PACKAGES=editor,plain plan
expect 'a package that the machine excludes is refused' package-held "$(findings problem)"
