#!/bin/bash
# build.sh VERSION...: builds the root file system of the nodes, and the packages and images of each Kubernetes version.
# The system is cached until its list of packages changes, and the rest until this script or images.py changes.
set -euo pipefail
# shellcheck source=Tests/Lab/kubeadm/folders.sh
. "$(dirname "$0")/folders.sh"
umask 022
mkdir -p "$lab"
cd "$lab"
if [ "$(stat --file-system --format %T .)" = overlayfs ]; then
  echo "the lab cannot keep its disks on the overlay file system of $lab: name another folder in EVENKEEL_LAB_CACHE" >&2
  exit 1
fi

"$here/../../../scripts/debian-packages.sh" mmdebstrap apt-utils debian-archive-keyring iproute2 openssh-client procps util-linux

# Prints the address of the Debian mirror that this machine uses.
debian_mirror() {
  # shellcheck disable=SC2016  # apt-get expands $(REPO_URI).
  apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p
}

system_packages="systemd systemd-sysv dbus libpam-systemd openssh-server sudo containerd runc containernetworking-plugins
  iptables nftables netbase iproute2 conntrack ethtool socat procps kmod curl ca-certificates haproxy busybox-static"

build_system() {
  mirror=$(debian_mirror)
  if [ -z "$mirror" ]; then
    apt-get -qq update
    mirror=$(debian_mirror)
  fi
  [ -n "$mirror" ] || { echo "apt knows no Debian mirror: the lab needs a Debian machine" >&2; exit 1; }
  rm -rf system.done root etcd containerd coredns
  mmdebstrap --quiet --variant=apt --dpkgopt=force-unsafe-io --include="$system_packages" bookworm root "$mirror"
  # Debian 12 has etcd 3.4, which is too old for kubeadm. The etcd of Debian 13 runs on Debian 12.
  "$here/../debian-download.sh" trixie "$lab/etcd" etcd-server etcd-client
  for package in etcd/*.deb; do dpkg-deb --extract "$package" etcd; done
  # updates.sh makes an update of this package.
  "$here/../debian-download.sh" bookworm "$lab/containerd" containerd
  micromamba create --yes --quiet --prefix "$lab/coredns" --override-channels --channel conda-forge coredns
  echo "$system_packages" >system.done
}

# pack NAME VERSION [DEPENDS]: makes a package of the folder $work/NAME.
pack() {
  mkdir -p "$work/$1/DEBIAN"
  {
    printf '%s\n' "Package: $1" "Version: $2" 'Architecture: amd64' 'Maintainer: lab' "Description: $1"
    [ -z "${3:-}" ] || echo "Depends: $3"
  } >"$work/$1/DEBIAN/control"
  dpkg-deb -Znone --root-owner-group --build "$work/$1" "site/apt/$1_$2_amd64.deb" >/dev/null
  rm -rf "${work:?}/$1"
}

# build_packages VERSION PROGRAMS. The packages have the names, paths and dependencies of the official ones.
build_packages() {
  local version=$1 programs=$2 name
  for name in kubeadm kubelet kubectl; do install -D "$programs/$name" "$work/$name/usr/bin/$name"; done
  mkdir -p "$work"/kubeadm/lib/systemd/system/kubelet.service.d \
    "$work"/kubelet/{DEBIAN,lib/systemd/system,etc/default,etc/kubernetes/manifests,var/lib/kubelet}
  cat >"$work/kubeadm/lib/systemd/system/kubelet.service.d/10-kubeadm.conf" <<'UNIT'
[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml --kubeconfig=/etc/kubernetes/kubelet.conf \
  --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
UNIT
  printf '%s\n' '[Unit]' Description=kubelet StartLimitIntervalSec=0 '[Service]' ExecStart=/usr/bin/kubelet \
    Restart=always RestartSec=10 '[Install]' WantedBy=multi-user.target \
    >"$work/kubelet/lib/systemd/system/kubelet.service"
  echo KUBELET_EXTRA_ARGS= >"$work/kubelet/etc/default/kubelet"
  echo /etc/default/kubelet >"$work/kubelet/DEBIAN/conffiles"
  touch "$work"/kubelet/{etc/kubernetes/manifests,var/lib/kubelet}/.kubelet-keep
  cat >"$work/kubelet/DEBIAN/postinst" <<'SCRIPT'
#!/bin/sh
[ -n "$2" ] || systemctl enable kubelet
SCRIPT
  chmod +x "$work/kubelet/DEBIAN/postinst"
  pack kubeadm "$version-1.1"
  pack kubectl "$version-1.1"
  pack kubelet "$version-1.1" 'iptables, kubernetes-cni (>= 1.2.0), mount, util-linux'
}

if [ ! -e system.done ] || [ "$(cat system.done)" != "$system_packages" ]; then
  echo "lab: building the nodes' system in $lab"
  build_system
fi

work=$(mktemp -d "$lab/work.XXXXXX")
trap 'rm -rf "$work"' EXIT
recipe=$(cat "$here/build.sh" "$here/images.py" | sha256sum)
if [ ! -e site/recipe ] || [ "$(cat site/recipe)" != "$recipe" ]; then
  rm -rf site
  mkdir -p site/apt "$work/kubernetes-cni/opt/cni/bin"
  cp root/usr/lib/cni/{bridge,host-local,loopback,portmap} "$work/kubernetes-cni/opt/cni/bin"
  pack kubernetes-cni 1.6.0-1.1
  echo "$recipe" >site/recipe
fi

for version in "$@"; do
  [ ! -e "site/$version.done" ] || continue
  echo "lab: building the packages and images of Kubernetes $version"
  programs=$("$here/../kubernetes-programs.sh" "$version")
  build_packages "$version" "$programs"
  python3 "$here/images.py" "$lab" "$version" "$programs"
  (cd site/apt && apt-ftparchive --db ../apt.db packages . >Packages)
  touch "site/$version.done"
done
