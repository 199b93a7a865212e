#!/bin/bash
# updates.sh KIND NUMBER: publishes an update in the package source of the present cluster. A higher number is newer.
#   containerd  Debian's package with another /etc/containerd/config.toml; its own scripts restart the service
#   kernel      the package linux-image-lab, with a new /boot/vmlinuz-*
set -euo pipefail
# shellcheck source=Tests/Lab/kubeadm/folders.sh
. "$(dirname "$0")/folders.sh"
umask 022
kind=$1 number=$2 work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
case $kind in
containerd)
  dpkg-deb --raw-extract "$lab"/containerd/containerd_*.deb package
  echo "# update $number" >>package/etc/containerd/config.toml
  ;;
kernel)
  mkdir -p package/{DEBIAN,boot}
  printf '%s\n' 'Package: linux-image-lab' 'Version: 1' 'Architecture: amd64' 'Maintainer: lab' \
    'Description: a file with the name of a kernel' >package/DEBIAN/control
  echo "$number" >"package/boot/vmlinuz-99.$number-lab"
  ;;
*) echo "updates.sh: KIND is containerd or kernel, not $kind" >&2; exit 2 ;;
esac
sed -i "s/^Version: .*/&+lab$number/" package/DEBIAN/control
dpkg-deb -Znone --root-owner-group --build package "$cluster/site/updates" >/dev/null
cd "$cluster/site/updates"
apt-ftparchive packages . >Packages
