#!/usr/bin/env bash
# Installs the packages that the Swarm lab needs, then runs the lab script that the Swarm demo also uses. That script
# documents the options.
#
#   swarm.sh run [--managers 3] [--workers 2] [--plain] -- COMMAND…
set -Eeuo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
[ "$(id -u)" = 0 ] || { echo "engines need root: run it with sudo" >&2; exit 1; }
"$here/../../scripts/debian-packages.sh" docker.io iptables busybox-static:busybox openssh-server:sshd openssh-client:ssh-keygen \
    curl:curl jq:jq iproute2:ip util-linux:unshare
exec "$here/../../Sources/Services/Simulation/Demo/Scripts/swarm.sh" "$@"
