# Upgrades Docker to a version from the host's package sources, and restarts it.
#
#   evenkeel plan maintenance --playbook playbooks/docker-upgrade.yaml --input VERSION=5:28.5.2-1~debian.12~bookworm \
#     --save plan.json
#   evenkeel run plan.json
#
# For hosts of Docker Swarm or Docker Compose with Debian or Ubuntu. They must reach a package source, for example a
# mirror in your network. `apt-cache madison docker-ce` on a host lists the versions.
# You can run it again after an interruption.
name: docker-upgrade
description: Docker to a version from the host's package sources

inputs:
  VERSION:
    description: the packages' version, as `apt-cache madison docker-ce` prints it
    required: true
  PACKAGES:
    description: the packages that get this version; Debian's own package is docker.io
    default: docker-ce docker-ce-cli
  LOCK_WAIT:
    description: how many seconds to wait if another package manager is active
    default: "120"

# apt waits by itself for dpkg's lock, but not for those of its lists and its archives. The system's own updates have
# them each night and after each boot. So the function `apt` repeats a command that does not get a lock, until
# LOCK_WAIT is over.
#
# All hosts download the packages while they are still in service.
prepare:
  - name: fetch Docker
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
      apt update >/dev/null
      set --
      for package in $PACKAGES; do set -- "$@" "$package=$VERSION"; done
      apt install --download-only --allow-change-held-packages "$@"
    timeout: 30m
    retries: 2

steps:
  # apt ends the hold of a package that it changes, so the step sets the holds again, also after a failure. The file
  # `holds` keeps them if the step is killed.
  - name: install Docker
    check: |
      test ! -e /var/lib/evenkeel/holds
      for package in $PACKAGES; do
        test "$(dpkg-query --show --showformat='${Version}' "$package" 2>/dev/null)" = "$VERSION" || exit 1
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
      for package in $PACKAGES; do set -- "$@" "$package=$VERSION"; done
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
        --option Dpkg::Options::=--force-confdef --option Dpkg::Options::=--force-confold "$@"
      find /etc -name '*.dpkg-dist' -o -name '*.ucf-dist' |
        sed 's/.*/evenkeel-notice: & is a new configuration file that is not in use: compare it with yours/'
    verify: |
      test -z "$(dpkg --audit)"
    undo: |
      dpkg --configure --pending
    timeout: 30m

  - name: restart Docker
    run: |
      systemctl restart docker
    verify: |
      for attempt in 1 2 3 4 5 6 7 8 9 10 11 12; do
        if docker version --format '{{.Server.Version}}' >/dev/null 2>&1; then exit 0; fi
        sleep 5
      done
      echo "the Docker engine does not answer" >&2
      exit 1
