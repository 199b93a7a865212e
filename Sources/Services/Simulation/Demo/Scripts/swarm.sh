#!/usr/bin/env bash
# Starts a real Docker Swarm, runs a command, and then removes the swarm:
#
#    swarm.sh run [--managers 3] [--workers 2] [--plain] -- COMMAND…
#
# --plain starts the hosts, but does not form a swarm.
#
# Each host has its own dockerd, sshd, addresses and processes. The hosts share only the kernel. `systemctl reboot`
# kills a host, which starts again after EVENKEEL_LAB_DOWNTIME seconds (default: 20).
# COMMAND gets a folder in EVENKEEL_SWARM_LAB with these files: id_ed25519, known_hosts, ssh_config, hosts.tsv (name,
# address), NAME/docker.sock, logs/. The hosts have one image, lab/app, and no registry.
set -Eeuo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/waiting.sh"
. "$here/hosts.sh"

PATH=/usr/bin:/usr/sbin:/bin:/sbin:$PATH
usage="usage: swarm.sh run [--managers N] [--workers N] [--plain] -- COMMAND…"
managers=3
workers=2
plain=
command=()
read_arguments() {
    while [ $# -gt 0 ]; do
        case $1 in
        --managers) managers=${2:-}; shift 2 || fail "$usage" ;;
        --plain) plain=1 && shift ;;
        --workers) workers=${2:-}; shift 2 || fail "$usage" ;;
        --) shift && command=("$@") && break ;;
        *) fail "unknown argument $1; $usage" ;;
        esac
    done
    [[ $managers =~ ^[1-9]$ && $workers =~ ^[0-9]+$ && $((10#$workers)) -le 50 ]] || fail "1 to 9 managers, 0 to 50 workers"
    [ ${#command[@]} -gt 0 ] || fail "no command to run; $usage"
}

run() {
    read_arguments "$@"
    [ "$(id -u)" = 0 ] || fail "engines need root: run it with sudo"
    lab=$(mktemp -d "${TMPDIR:-/tmp}/evenkeel-swarm.XXXXXX")
    # When this script ends for any reason, the kernel kills PID 1 of the lab, and with it all other lab processes.
    setpriv --pdeathsig KILL unshare --net --pid --mount --fork --kill-child --mount-proc \
        "$here/swarm.sh" inside "$lab" "$@" <&0 &
    first_process=$!
    trap 'clean_up "$first_process"' EXIT
    trap 'exit 130' INT TERM HUP
    wait $!
}

# Stops the lab and deletes its folder. Keeps the logs if the command failed.
clean_up() {
    local result=$? folder
    if kill -KILL "$1" 2>/dev/null; then wait "$1" 2>/dev/null || true; fi
    for folder in /sys/fs/cgroup/*/"${lab##*/}" /sys/fs/cgroup/"${lab##*/}"; do
        [ ! -d "$folder" ] || find "$folder" -depth -type d -exec rmdir {} + 2>/dev/null || true
    done
    if [ "$result" = 0 ]; then
        rm -rf "$lab"
    else
        find "$lab" -mindepth 1 -maxdepth 1 ! -name logs -exec rm -rf {} +
        log "the logs of this run are in $lab/logs" >&2
    fi
    exit "$result"
}

# Runs as PID 1 inside the namespaces of the lab.
inside() {
    lab=$1
    shift
    read_arguments "$@"
    mkdir -p "$lab/logs"
    ip link set lo up
    ip link add lab type bridge forward_delay 0
    ip address add "$(address 0)/24" dev lab
    ip link set lab up
    write_keys
    start_hosts
    load_image
    [ -n "$plain" ] || form_swarm
    log "$((managers + workers)) hosts are ready"
    local result=0
    EVENKEEL_SWARM_LAB=$lab "${command[@]}" || result=$?
    exit "$result"
}

case ${1:-} in
run | inside) "$@" ;;
boot) lab=$2 && boot "$3" "$4" ;;
*) fail "$usage" ;;
esac
