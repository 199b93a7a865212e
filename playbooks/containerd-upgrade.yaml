# Upgrades containerd to the version of a package, and restarts containerd and the kubelet.
#
#    evenkeel plan maintenance --playbook containerd-upgrade --input VERSION=1.7.27-1 --input FILE=containerd.deb \
#      --ssh --save plan.json
#    evenkeel run plan.json
#
# The nodes need no package source: Evenkeel sends the .deb or .rpm file to them. The node is drained first, so no
# container of a workload is lost. Containers of DaemonSets and of the control plane keep running, or start again.
#
# The configuration is not changed. The preflight checks that the new containerd accepts it. For an upgrade from
# containerd 1 to 2, it also checks whether the node uses removed features.
name: containerd-upgrade
description: upgrade containerd from a package file

requires:
  purpose: maintenance
  systems: [debian, rhel, suse]
  programs: [systemctl, apt-get|dnf|zypper]

include: [library/runtimes.sh]

inputs:
  PACKAGE:
    description: package name
    default: containerd.io
  VERSION:
    description: package version, as printed by dpkg-query or rpm
    required: true
  FILE:
    description: path of the .deb or .rpm file; by default, looked up next to this playbook
    default: containerd.deb
  LOCK_WAIT:
    description: seconds to wait for the package manager lock
    default: "120"

preflight:
  - name: the package manager works
    run: check_package_manager
    timeout: 10m
  - name: the service runs the program of the package
    run: check_unit_is_packaged containerd "$PACKAGE"
  - name: the kubelet can be restarted
    run: check_unit kubelet
  - name: the new containerd can be installed and started
    run: package_installed "$PACKAGE" "$VERSION" || check_containerd_package
    timeout: 10m

prepare:
  - name: stage the package
    check: package_installed "$PACKAGE" "$VERSION"
    upload:
      file: ${FILE}
      to: /var/lib/evenkeel/containerd/${PACKAGE}.package

steps:
  # The package may restart containerd itself. That does no harm: the next step restarts it anyway.
  - name: install containerd
    check: package_installed "$PACKAGE" "$VERSION"
    run: |
      find_containerd_package
      install_files "$file"
    verify: package_installed "$PACKAGE" "$VERSION"
    timeout: 10m

  - name: restart containerd
    run: |
      systemctl daemon-reload
      systemctl restart containerd
      systemctl restart kubelet
      rm -f "/var/lib/evenkeel/containerd/$PACKAGE.package"
    verify: wait_until_stable containerd kubelet
