# Installs operating system updates from a folder on the node, and reboots if needed.
#
#   evenkeel plan maintenance --playbook playbooks/service-reboot.yaml --save plan.json
#   evenkeel run plan.json
#
# For Debian and Ubuntu nodes without internet access. Before you start, copy the .deb files to PACKAGE_DIR on every
# node, for example with rsync. The playbook downloads nothing. You can run it again after an interruption.
name: service-reboot
description: OS updates from a local folder, then a reboot

inputs:
  PACKAGE_DIR:
    description: folder on the node that has the .deb files
    default: /var/lib/evenkeel/packages
  LOCK_WAIT:
    description: how many seconds to wait if another package manager is active
    default: "120"

steps:
  # Root uses what is in this folder, so nobody else may change it. The link leads the other steps to what was checked.
  - name: packages are safe
    run: |
      umask 022
      folder=$PACKAGE_DIR
      # The folder of earlier versions.
      if [ "$folder" = /var/lib/evenkeel/packages ] && [ ! -e "$folder" ]; then folder=/var/tmp/evenkeel; fi
      if [ ! -d "$folder" ]; then
        echo "there is no folder $PACKAGE_DIR: make it as root, and copy the files to it" >&2
        exit 1
      fi
      folder=$(readlink -f "$folder")
      {
        printf '%s\n' "$folder"
        find "$folder" -type l -exec test -e {} \; -exec readlink -f {} \;
      } | while read -r path; do
        all=" -R"
        bad=$(find "$path" ! -type l \( ! -user 0 -o -perm -0020 -o -perm -0002 \) | head -n 1)
        while [ -z "$bad" ] && [ "$path" != / ]; do
          path=$(dirname "$path") all=
          bad=$(find "$path" -prune \( ! -user 0 -o ! -perm -1000 \( -perm -0020 -o -perm -0002 \) \))
        done
        if [ -n "$bad" ]; then
          echo "others than root may change $bad: check it, then run" \
            "\`chown$all root:root '$path' && chmod$all go-w '$path'\`" >&2
          exit 1
        fi
      done
      mkdir -p /var/lib/evenkeel
      ln -sfn "$folder" /var/lib/evenkeel/checked

  # Check the packages before anything changes.
  - name: packages are there
    run: |
      ls /var/lib/evenkeel/checked/*.deb >/dev/null
      for package in /var/lib/evenkeel/checked/*.deb; do
        dpkg-deb --info "$package" >/dev/null
      done

  # Only packages that the node already has are updated. So one folder can be used for different kinds of machines.
  # The step is done if no package in the folder is newer.
  - name: install updates
    check: |
      for package in /var/lib/evenkeel/checked/*.deb; do
        name=$(dpkg-deb --field "$package" Package)
        offered=$(dpkg-deb --field "$package" Version)
        installed=$(dpkg-query --show --showformat='${Version}' "$name" 2>/dev/null || true)
        [ -z "$installed" ] || dpkg --compare-versions "$installed" ge "$offered"
      done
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
      set --
      for package in /var/lib/evenkeel/checked/*.deb; do
        name=$(dpkg-deb --field "$package" Package)
        offered=$(dpkg-deb --field "$package" Version)
        installed=$(dpkg-query --show --showformat='${Version}' "$name" 2>/dev/null || true)
        if [ -n "$installed" ] && dpkg --compare-versions "$installed" lt "$offered"; then
          set -- "$@" "$package"
        fi
      done
      # A path with a slash is a file for apt. Without package sources, apt uses nothing else.
      apt install --only-upgrade \
        --option Dir::Etc::SourceList=/dev/null --option Dir::Etc::SourceParts=/dev/null \
        --option Dpkg::Options::=--force-confdef --option Dpkg::Options::=--force-confold "$@"
      find /etc -name '*.dpkg-dist' -o -name '*.ucf-dist' |
        sed 's/.*/evenkeel-notice: & is a new configuration file that is not in use: compare it with yours/'
    verify: |
      test -z "$(dpkg --audit)"
    timeout: 20m

  # Debian and Ubuntu create the file reboot-required if an update needs a reboot. A kernel that was installed since the
  # last boot needs one too. Some systems have a second one that they never boot: Raspberry Pi OS has one for each model.
  - name: reboot
    check: |
      test ! -e /var/run/reboot-required
      installed=$(stat -c '%Z %n' /boot/vmlinuz-* 2>/dev/null | grep -v -e rescue -e "/vmlinuz-$(uname -r)$" |
        cut -d ' ' -f 1 | sort -n | tail -n 1)
      test "${installed:-0}" -le "$(sed -n 's/^btime //p' /proc/stat)"
    reboot: true
    verify: |
      for attempt in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20; do
        for unit in kubelet k3s k3s-agent rke2-server rke2-agent docker; do
          if systemctl is-active --quiet "$unit"; then exit 0; fi
        done
        sleep 5
      done
      echo "neither a kubelet nor a Docker daemon came up" >&2
      exit 1

rebootTimeout: 15m
