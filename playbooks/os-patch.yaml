# Installs updates from the node's package sources, and reboots if needed.
#
#   evenkeel plan maintenance --playbook playbooks/os-patch.yaml --save plan.json
#   evenkeel run plan.json
#
# For Debian and Ubuntu nodes that can reach a package source, for example a mirror in your network.
# Packages on hold stay as they are (`apt-mark hold kubelet`). No package is removed.
# Nodes without updates are not drained. With --only-needed they are not in the plan either.
# You can run it again after an interruption.
name: os-patch
description: updates from the node's package sources, and a reboot if one asks for it

inputs:
  LOCK_WAIT:
    description: how many seconds to wait if another package manager is active
    default: "120"

# apt waits by itself for dpkg's lock, but not for those of its lists and its archives. The system's own updates have
# them each night and after each boot. So the function `apt` repeats a command that does not get a lock, until
# LOCK_WAIT is over.
#
# Exit code 0: there are updates, or the node needs a reboot. 1: there is nothing to do, and the node stays in service.
needed: |
  apt() {
    end=$(($(date +%s) + LOCK_WAIT))
    until text=$(LC_ALL=C apt-get --yes --option DPkg::Lock::Timeout="$LOCK_WAIT" "$@" 2>&1); do
      case $text in *"ould not get lock"*) ;; *) end=0 ;; esac
      if [ "$(date +%s)" -ge "$end" ]; then printf '%s\n' "$text" >&2; exit 100; fi
      sleep 2
    done
    printf '%s\n' "$text"
  }
  apt update >/dev/null
  if [ "$(apt-get --simulate --with-new-pkgs upgrade | grep --count '^Inst ')" != 0 ]; then exit 0; fi
  if [ -e /var/run/reboot-required ]; then exit 0; fi
  installed=$(stat -c '%Z %n' /boot/vmlinuz-* 2>/dev/null | grep -v -e rescue -e "/vmlinuz-$(uname -r)$" |
    cut -d ' ' -f 1 | sort -n | tail -n 1)
  test "${installed:-0}" -gt "$(sed -n 's/^btime //p' /proc/stat)"

# All nodes download their updates while they are still in service.
prepare:
  - name: fetch updates
    run: |
      apt() {
        end=$(($(date +%s) + LOCK_WAIT))
        until text=$(LC_ALL=C apt-get --yes --option DPkg::Lock::Timeout="$LOCK_WAIT" "$@" 2>&1); do
          case $text in *"ould not get lock"*) ;; *) end=0 ;; esac
          if [ "$(date +%s)" -ge "$end" ]; then printf '%s\n' "$text" >&2; exit 100; fi
          sleep 2
        done
        printf '%s\n' "$text"
      }
      apt upgrade --with-new-pkgs --download-only
    timeout: 30m
    retries: 2

steps:
  # apt prints a line `Inst NAME …` for each package that it would install.
  - name: install updates
    check: |
      test "$(apt-get --simulate --with-new-pkgs upgrade | grep --count '^Inst ')" = 0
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
      apt upgrade --with-new-pkgs \
        --option Dpkg::Options::=--force-confdef --option Dpkg::Options::=--force-confold
      find /etc -name '*.dpkg-dist' -o -name '*.ucf-dist' |
        sed 's/.*/evenkeel-notice: & is a new configuration file that is not in use: compare it with yours/'
    verify: |
      test -z "$(dpkg --audit)"
    undo: |
      dpkg --configure --pending
    timeout: 30m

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
