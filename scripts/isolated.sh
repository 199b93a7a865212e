#!/usr/bin/env bash
# isolated.sh COMMAND…: runs a command that sees no process and no network of this computer, only its own.
#
# The playbooks look for a kubelet or an etcd in /proc, and some of them stop what they find. A test must never find a
# real one. When the command ends, the kernel also ends every server that it has started.
set -euo pipefail

# A user without root gets capabilities in a user namespace, to set up the loopback interface, and then drops them.
namespaces=(--pid --net --mount-proc --fork --kill-child)
without_capabilities=()
if [ "$(id -u)" != 0 ]; then
    namespaces+=(--user --map-current-user --keep-caps)
    without_capabilities=(setpriv --inh-caps=-all --ambient-caps=-all)
fi
ip=$(PATH=$PATH:/usr/sbin:/sbin command -v ip) || { echo 'error: ip is missing: install the package iproute2' >&2; exit 1; }

if ! refusal=$(unshare "${namespaces[@]}" true 2>&1); then
    echo "warning: the tests can see the processes of this computer, because it allows no namespaces ($refusal)" >&2
    exec "$@"
fi

# The shell stays as process 1, which must reap the orphans. `unshare` ignores SIGTERM, so the trap kills it.
# shellcheck disable=SC2016 # The inner shell expands these variables.
inside=(sh -c '"$0" link set lo up && "$@"; exit $?' "$ip" "${without_capabilities[@]}" "$@")
# A background job starts with SIGINT and SIGQUIT ignored, and the programs under test would inherit that.
setpriv --pdeathsig KILL env --default-signal=INT,QUIT unshare "${namespaces[@]}" "${inside[@]}" &
trap 'kill -KILL $!' INT TERM HUP
wait $!
