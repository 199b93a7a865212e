# Upgrades containerd to the version of a package, and restarts containerd and the kubelet.
#
#   evenkeel plan maintenance --playbook playbooks/containerd-upgrade.yaml --input VERSION=1.7.27-1 --save plan.json
#   evenkeel run plan.json
#
# For Debian and Ubuntu nodes without internet access. Put the package as containerd.deb beside this playbook, on the
# machine where you run Evenkeel, or name it with --input FILE. Evenkeel sends it to the nodes. The node is drained
# first, so no container of a workload is lost. Containers of DaemonSets and of the control plane keep running, or start
# again.
name: containerd-upgrade
description: containerd to the version of a package

inputs:
  PACKAGE:
    description: the package's name
    default: containerd.io
  VERSION:
    description: the package's version, as dpkg-query prints it
    required: true
  FILE:
    description: path of the .deb file; a relative path starts from this playbook's folder
    default: containerd.deb
  LOCK_WAIT:
    description: how many seconds to wait if another package manager is active
    default: "120"

steps:
  - name: bring the package
    check: |
      test ! -e /var/lib/evenkeel/holds
      test "$(dpkg-query --show --showformat='${Version}' "$PACKAGE" 2>/dev/null)" = "$VERSION"
    upload:
      file: ${FILE}
      to: /var/lib/evenkeel/containerd/${PACKAGE}.deb
    verify: |
      test "$(dpkg-deb --field "/var/lib/evenkeel/containerd/$PACKAGE.deb" Package)" = "$PACKAGE"
      test "$(dpkg-deb --field "/var/lib/evenkeel/containerd/$PACKAGE.deb" Version)" = "$VERSION"

  # The package may restart containerd itself. That does no harm: the next step restarts it anyway.
  #
  # apt ends the hold of a package that it changes, so the step sets the holds again, also after a failure. The file
  # `holds` keeps them if the step is killed.
  - name: install containerd
    check: |
      test ! -e /var/lib/evenkeel/holds
      test "$(dpkg-query --show --showformat='${Version}' "$PACKAGE" 2>/dev/null)" = "$VERSION"
    run: |
      export DEBIAN_FRONTEND=noninteractive
      apt() {
        end=$(($(date +%s) + LOCK_WAIT))
        until text=$(LC_ALL=C apt-get --yes --option DPkg::Lock::Timeout="$LOCK_WAIT" "$@" 2>&1); do
          case $text in *"ould not get lock"*) ;; *) end=0 ;; esac
          if [ "$(date +%s)" -ge "$end" ]; then printf '%s\n' "$text" >&2; exit 100; fi
          sleep 2
        done
        printf '%s\n' "$text"
      }
      hold_again() {
        for package in $(sort -u /var/lib/evenkeel/holds); do
          apt-mark showhold | grep --quiet --line-regexp --fixed-strings "$package" || apt-mark hold "$package"
        done
        rm /var/lib/evenkeel/holds
      }
      mkdir -p /var/lib/evenkeel
      apt-mark showhold >>/var/lib/evenkeel/holds
      trap hold_again EXIT
      trap 'exit 143' TERM
      apt install --allow-change-held-packages \
        --option Dir::Etc::SourceList=/dev/null --option Dir::Etc::SourceParts=/dev/null \
        --option Dpkg::Options::=--force-confdef --option Dpkg::Options::=--force-confold \
        "/var/lib/evenkeel/containerd/$PACKAGE.deb"
      find /etc -name '*.dpkg-dist' -o -name '*.ucf-dist' |
        sed 's/.*/evenkeel-notice: & is a new configuration file that is not in use: compare it with yours/'
    verify: |
      test -z "$(dpkg --audit)"
    timeout: 10m

  # systemd starts a kubelet that ends at once again and again, and each time calls it active for a moment.
  - name: restart containerd
    run: |
      systemctl daemon-reload
      systemctl restart containerd
      systemctl restart kubelet
      rm -f "/var/lib/evenkeel/containerd/$PACKAGE.deb"
    verify: |
      for attempt in 1 2 3 4 5 6 7 8 9 10 11 12; do
        process=$(systemctl show --property MainPID kubelet)
        sleep 5
        if systemctl is-active --quiet containerd && systemctl is-active --quiet kubelet &&
          [ "$(systemctl show --property MainPID kubelet)" = "$process" ]; then exit 0; fi
      done
      echo "containerd or the kubelet does not stay up: see journalctl --unit containerd --unit kubelet" >&2
      exit 1
