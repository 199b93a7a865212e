#!/usr/bin/env bash
# Starts a real Kubernetes control plane, runs a command, and then removes the cluster:
#
#    control-plane.sh run [--kubernetes newest] [--nodes 8] [--members 1] [--workloads FILE] -- COMMAND…
#
# --kubernetes is `oldest`, `newest`, or another version that conda-forge has, such as 1.31.2.
# --members is the number of control-plane nodes. They are the first nodes, and each has an etcd member.
#
# Real: API server, controller manager and scheduler (from conda-forge), etcd and sshd (from Debian).
# Simulated: the kubelets and their containers (parts/simulated-kubelet.py). All nodes share this machine.
# Debian 12 has etcd 3.4.23. New API servers work with it, but serve consistent lists without their watch cache.
#
# The lab has its own network, PID and mount namespaces. It opens no outside port, and no process outlives the command.
# COMMAND gets a folder in EVENKEEL_LAB with these files: kubeconfig-*, pki/, id_ed25519, other_key, known_hosts,
# addresses.tsv (node, address), ssh_port, ssh_user, server, version, policy (the API version of PodDisruptionBudgets),
# jump_address, operator_pid, logs/.
# shellcheck source-path=SCRIPTDIR
set -Eeuo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/parts/common.sh"
. "$here/parts/credentials.sh"
. "$here/parts/servers.sh"
. "$here/parts/nodes.sh"
. "$here/parts/operator.sh"
. "$here/parts/workloads.sh"

PATH=$PATH:/usr/sbin:/sbin
server=https://127.0.0.1:6443
ssh_port=2222
usage="usage: control-plane.sh run [--kubernetes VERSION] [--nodes N] [--members N] [--workloads FILE] -- COMMAND…"

# The oldest minor version that Evenkeel supports, and the newest that conda-forge has.
oldest=1.20.3
newest=1.34.3

version=newest
nodes=8
members=1
workloads=
command=()
read_arguments() {
    while [ $# -gt 0 ]; do
        case $1 in
        --kubernetes) version=${2:-} ;;
        --nodes) nodes=${2:-} ;;
        --members) members=${2:-} ;;
        --workloads) workloads=${2:-} ;;
        --) shift && command=("$@") && break ;;
        *) fail "unknown argument $1; $usage" ;;
        esac
        shift 2 || fail "$usage"
    done
    case $version in
    oldest) version=$oldest ;;
    newest) version=$newest ;;
    esac
    [[ $version =~ ^1\.([0-9]+)\.[0-9]+$ ]] || fail "--kubernetes takes oldest, newest, or a version such as $newest"
    minor=${BASH_REMATCH[1]}
    [[ $nodes =~ ^[1-9][0-9]*$ && $nodes -le 50 ]] || fail "--nodes takes 1 to 50"
    [[ $members =~ ^[1-9][0-9]*$ && $members -le $nodes ]] || fail "--members takes 1 to $nodes"
    [ -z "$workloads" ] || [ -r "$workloads" ] || fail "cannot read $workloads"
    [ ${#command[@]} -gt 0 ] || fail "no command to run; $usage"
}

# Runs outside the namespaces: installs the dependencies, starts the lab, and cleans up afterwards.
run() {
    read_arguments "$@"
    local isolation=(--net --pid --mount --fork --kill-child --mount-proc)
    "$here/../../scripts/debian-packages.sh" etcd-server:etcd openssh-server:sshd openssh-client:ssh-keygen curl:curl jq:jq \
        openssl:openssl iproute2:ip util-linux:unshare python3:python3
    programs=$("$here/kubernetes-programs.sh" "$version")
    # sshd cannot switch users as root of a user namespace. So a non-root user keeps its ID, and gets capabilities.
    [ "$(id -u)" = 0 ] || isolation+=(--user --map-current-user --keep-caps)
    unshare "${isolation[@]}" true 2>/dev/null ||
        fail "this machine allows no private network here (unshare ${isolation[*]}): run as root"

    lab=$(mktemp -d "${TMPDIR:-/tmp}/evenkeel-lab.XXXXXX")
    # When this script ends for any reason, the kernel kills PID 1 of the lab, and with it all other lab processes.
    setpriv --pdeathsig KILL unshare "${isolation[@]}" "$here/control-plane.sh" inside "$lab" "$programs" "$@" <&0 &
    first_process=$!
    trap clean_up EXIT
    trap 'exit 130' INT TERM HUP
    wait "$first_process"
}

# Stops the lab and deletes its folder. Keeps the logs if the command failed.
clean_up() {
    local result=$?
    if kill -KILL "$first_process" 2>/dev/null; then wait "$first_process" 2>/dev/null || true; fi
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
    lab=$1 programs=$2
    shift 2
    read_arguments "$@"
    mkdir -p "$lab"/{logs,etcd}
    # etcd syncs every write to disk. With a tmpfs, a busy disk cannot stall the cluster.
    mount -t tmpfs etcd "$lab/etcd"
    prepare_network
    prepare_operator
    write_credentials
    echo "$server" >"$lab/server"
    echo "$version" >"$lab/version"
    echo "$ssh_port" >"$lab/ssh_port"
    id -un >"$lab/ssh_user"

    start_sshd
    start_control_plane
    start_kubelets
    wait_until 120 "$nodes ready nodes" all_nodes_ready
    log "$nodes nodes are ready"
    if [ -n "$workloads" ]; then
        create_workloads "$workloads"
        wait_until 180 "the workloads to settle" workloads_ready
        log "the workloads have settled: $(count_pods) pods"
    fi

    local result=0
    EVENKEEL_LAB=$lab "${command[@]}" || result=$?
    exit "$result"
}

case ${1:-} in
run | inside) "$@" ;;
*) fail "$usage" ;;
esac
