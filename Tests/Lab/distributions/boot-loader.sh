#!/bin/bash
# boot-loader.sh install SECURITY-SOURCE | patch | undo: the parts of the case secure-boot that run on the system.
set -euo pipefail
# shellcheck source=machine.sh
. /opt/machine.sh
export DEBIAN_FRONTEND=noninteractive

case $1 in
install)
  echo "deb $2 main" >>/etc/apt/sources.list
  apt-get update -qq
  apt-get install -qq --no-install-recommends /opt/old/*.deb \
    {grub-efi-amd64-signed,grub-efi-amd64-bin,grub-common,grub2-common}/bookworm-security >/tmp/log 2>&1
  mkdir -p /tmp/socat && dpkg-deb --raw-extract "$(cd /tmp && apt-get download -qq socat 2>/dev/null && echo /tmp/socat_*)" /tmp/socat
  sed -i 's/^Version:.*/Version: 0.1/' /tmp/socat/DEBIAN/control
  dpkg-deb --build /tmp/socat /tmp/old-socat.deb >/dev/null && dpkg --install /tmp/old-socat.deb >/tmp/log 2>&1
  ;;
patch)
  export ONLY_PACKAGES='shim*,grub*,socat'
  plan >/dev/null
  expect 'the plan says that the boot loaders stay' way-back/boot-loader "$(findings warning)"
  install_plan
  ;;
undo)
  undo
  # shellcheck disable=SC2016  # dpkg fills in this field.
  expect 'the other package is back' 0.1 "$(dpkg-query --show --showformat='${Version}' socat)"
  ;;
esac
