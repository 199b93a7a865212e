# Installs updates from the node's repositories, and reboots if needed. For RHEL, Rocky, Alma, Fedora and others with
# dnf.
#
#   evenkeel plan maintenance --playbook playbooks/os-patch-rpm.yaml --save plan.json
#   evenkeel run plan.json
#
# The nodes must reach a repository, for example a mirror in your network. Packages that a repository excludes stay as
# they are. Often these are the packages of Kubernetes. Nodes without updates are not drained. With --only-needed they
# are not in the plan either. You can run it again after an interruption.
name: os-patch-rpm
description: updates from the node's repositories, and a reboot if one asks for it

inputs:
  RELEASE:
    description: only for Amazon Linux 2023, the release to go to, for example 2023.9.20251208 or latest

# Exit code 0: there are updates, or the node needs a reboot. 1: there is nothing to do, and the node stays in service.
# dnf exits with 100 if there are updates. It must fail if it cannot reach a repository, unless the repository's own
# settings say that it may be away (skip_if_unavailable). Amazon Linux 2023 keeps to the release of its image, and finds
# no updates until somebody names another one.
#
# grubby says which kernel the next boot uses. Without it, that is the newest package of the running kernel's name: some
# systems have a second kernel that never boots.
needed: |
  if [ -z "$RELEASE" ] && [ ! -e /etc/dnf/vars/releasever ] &&
    grep --quiet '^PRETTY_NAME="Amazon Linux 2023' /etc/os-release; then
    echo "Amazon Linux 2023 finds updates only in a release that you name: plan again with --input RELEASE=latest" >&2
    exit 2
  fi
  set -- ${RELEASE:+"--releasever=$RELEASE"}
  code=0
  dnf "$@" --quiet --refresh --setopt=skip_if_unavailable=False check-update >/dev/null || code=$?
  case $code in 100) exit 0 ;; 0) ;; *) echo "dnf check-update ended with $code" >&2; exit 2 ;; esac
  running=/lib/modules/$(uname -r)/vmlinuz
  next=$(grubby --default-kernel 2>/dev/null | sed 's,.*/vmlinuz-,,')
  if [ -z "$next" ] && name=$(rpm --query --queryformat '%{NAME}' --file "$running" 2>/dev/null); then
    next=$(rpm --query --last "$name" | head -n 1 | sed "s/^$name-\([^ ]*\).*/\1/")
  fi
  test -n "$next" && test "$(uname -r)" != "$next"

# All nodes download their updates while they are still in service.
prepare:
  - name: fetch updates
    run: |
      set -- ${RELEASE:+"--releasever=$RELEASE"}
      dnf "$@" --assumeyes upgrade --downloadonly
    timeout: 30m
    retries: 2

steps:
  - name: install updates
    check: |
      set -- ${RELEASE:+"--releasever=$RELEASE"}
      dnf "$@" --quiet --setopt=skip_if_unavailable=False check-update >/dev/null
    run: |
      set -- ${RELEASE:+"--releasever=$RELEASE"}
      dnf "$@" --assumeyes upgrade
      find /etc -name '*.rpmnew' |
        sed 's/.*/evenkeel-notice: & is a new configuration file that is not in use: compare it with yours/'
      find /etc -name '*.rpmsave' |
        sed 's/.*/evenkeel-notice: & is your configuration file, which a package has replaced: compare them/'
    timeout: 30m

  - name: reboot
    check: |
      running=/lib/modules/$(uname -r)/vmlinuz
      next=$(grubby --default-kernel 2>/dev/null | sed 's,.*/vmlinuz-,,')
      if [ -z "$next" ] && name=$(rpm --query --queryformat '%{NAME}' --file "$running" 2>/dev/null); then
        next=$(rpm --query --last "$name" | head -n 1 | sed "s/^$name-\([^ ]*\).*/\1/")
      fi
      test -z "$next" || test "$(uname -r)" = "$next"
      ! command -v needs-restarting >/dev/null || needs-restarting --reboothint >/dev/null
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
