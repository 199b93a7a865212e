#!/usr/bin/env bash
# Runs a command beside a real Kubernetes control plane, and takes the cluster away when the command ends:
#
#   control-plane.sh run [--kubernetes newest] [--nodes 8] [--members 1] [--workloads FILE] -- COMMAND…
#
# --kubernetes is `oldest`, `newest`, or another version that conda-forge has, such as 1.31.2. Each of the first nodes belongs
# to the control plane and has a member of etcd, as many as --members says.
#
# Real: API server, controller manager and scheduler (from conda-forge), etcd and sshd (from Debian).
# Simulated: the kubelets and their containers (parts/simulated-kubelet.py). All nodes are this one machine.
# Debian 12 has etcd 3.4.23. New API servers work with it, but read consistent lists from etcd instead of their watch cache.
#
# Everything runs in network, process and mount namespaces of its own: nothing listens outside, and nothing outlives the command.
# COMMAND finds what it needs in the folder that EVENKEEL_LAB names: kubeconfig-*, pki/, id_ed25519, other_key, known_hosts,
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

# Outside: prepares what the lab needs, enters the namespaces, and removes the folder afterwards.
run() {
    read_arguments "$@"
    local isolation=(--net --pid --mount --fork --kill-child --mount-proc)
    "$here/debian-packages.sh" etcd-server:etcd openssh-server:sshd openssh-client:ssh-keygen curl:curl jq:jq \
        openssl:openssl iproute2:ip util-linux:unshare python3:python3
    programs=$("$here/kubernetes-programs.sh" "$version")
    # sshd as "root" of a user namespace could not change users, so an ordinary user stays that user and keeps capabilities.
    [ "$(id -u)" = 0 ] || isolation+=(--user --map-current-user --keep-caps)
    unshare "${isolation[@]}" true 2>/dev/null ||
        fail "this machine allows no private network here (unshare ${isolation[*]}): run as root"

    lab=$(mktemp -d "${TMPDIR:-/tmp}/evenkeel-lab.XXXXXX")
    # The kernel ends all processes of the lab with its first one, and that one with this script, whatever ends it.
    setpriv --pdeathsig KILL unshare "${isolation[@]}" "$here/control-plane.sh" inside "$lab" "$programs" "$@" <&0 &
    first_process=$!
    trap take_down EXIT
    trap 'exit 130' INT TERM HUP
    wait "$first_process"
}

# What is left of a run that failed are its logs.
take_down() {
    local result=$?
    if kill -KILL "$first_process" 2>/dev/null; then wait "$first_process" 2>/dev/null || true; fi
    if [ "$result" = 0 ]; then
        rm -rf "$lab"
    else
        find "$lab" -mindepth 1 -maxdepth 1 ! -name logs -exec rm -rf {} +
        say "the logs of this run are in $lab/logs" >&2
    fi
    exit "$result"
}

# Inside: the first process of the namespaces.
inside() {
    lab=$1 programs=$2
    shift 2
    read_arguments "$@"
    mkdir -p "$lab"/{logs,etcd}
    # etcd waits for every write to reach the disk; a disk in memory keeps a busy machine from stalling the cluster.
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
    say "$nodes nodes are ready"
    if [ -n "$workloads" ]; then
        create_workloads "$workloads"
        wait_until 180 "the workloads to settle" workloads_settled
        say "the workloads have settled: $(count_pods) pods"
    fi

    local result=0
    EVENKEEL_LAB=$lab "${command[@]}" || result=$?
    exit "$result"
}

case ${1:-} in
run | inside) "$@" ;;
*) fail "$usage" ;;
esac
