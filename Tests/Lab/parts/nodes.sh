# Sets up the nodes' addresses, their simulated kubelets and their sshd. Source this file.
# shellcheck shell=bash disable=SC2154 # control-plane.sh sets the variables.

node_name() { echo "node-$1"; }

# Each node has an InternalIP for the API, and a loopback address for the tests. sshd listens on both.
internal_address() { echo "10.66.0.$1"; }
loopback_address() { echo "127.0.66.$1"; }

prepare_network() {
    local number
    ip link set lo up
    cp /etc/hosts "$lab/hosts"
    for ((number = 1; number <= nodes; number++)); do
        ip address add "$(internal_address "$number")/32" dev lo
        printf '%s\t%s\n' "$(internal_address "$number")" "$(node_name "$number")" >>"$lab/hosts"
        printf '%s\t%s\n' "$(node_name "$number")" "$(loopback_address "$number")" >>"$lab/addresses.tsv"
    done
    mount --bind "$lab/hosts" /etc/hosts
}

# A control-plane node gets kubeadm's labels and taint, which had the word "master" before 1.24.
start_kubelets() {
    local number zones=(a b c) labels taints role=node-role.kubernetes.io/control-plane
    [ "$minor" -ge 24 ] || role=node-role.kubernetes.io/master
    for ((number = 1; number <= nodes; number++)); do
        labels='"topology.kubernetes.io/zone": "'${zones[(number - 1) % 3]}'"'
        taints=
        if [ "$number" -le "$members" ]; then
            labels+=', "node-role.kubernetes.io/control-plane": "", "'$role'": ""'
            taints='{"key": "'$role'", "effect": "NoSchedule"}'
        elif ((number % 4 == 0)); then
            labels+=', "pool": "special"'
            taints='{"key": "pool", "value": "special", "effect": "NoSchedule"}'
        fi
        start_server "$(node_name "$number")" python3 "$here/parts/simulated-kubelet.py" --name "$(node_name "$number")" \
            --address "$(internal_address "$number")" --version "v$version" --labels "{$labels}" --taints "[$taints]" \
            --server "$server" --pki "$lab/pki"
    done
}

ready_nodes() {
    api GET /api/v1/nodes |
        jq '[.items[] | select(any(.status.conditions[]?; .type == "Ready" and .status == "True"))] | length'
}
all_nodes_ready() { [ "$(ready_nodes)" = "$nodes" ]; }

# sshd refuses a locked account ("!" in /etc/shadow) even with a valid key. Only the lab sees this unlocked copy.
unlock_own_account() {
    [ -r /etc/shadow ] || return 0
    sed "s/^$(id -un):!*/$(id -un):*/" /etc/shadow >"$lab/shadow"
    chmod 600 "$lab/shadow"
    mount --bind "$lab/shadow" /etc/shadow
}

# All nodes share one machine. A fake `readlink` makes each SSH session see only its own node's etcd member as local.
isolate_etcd_members() {
    local number address
    mkdir -p "$lab/bin"
    cat >"$lab/bin/readlink" <<'READLINK'
#!/bin/sh
case $1 in /proc/[0-9]*/ns/net) grep -q -s -z -x -F "http://$MEMBER:2379" "${1%/ns/net}/cmdline" || exit 1 ;; esac
exec /usr/bin/readlink "$@"
READLINK
    chmod 755 "$lab/bin/readlink"
    for number in $(seq "$members"); do
        address=$(loopback_address "$number")
        echo "Match LocalAddress $address,$(internal_address "$number")"
        echo "    SetEnv HOME=$lab PATH=$lab/bin:$PATH MEMBER=$address"
    done
}

start_sshd() {
    local number key listen=()
    ssh-keygen -q -t ed25519 -N '' -C lab-host -f "$lab/ssh_host_key"
    ssh-keygen -q -t ed25519 -N '' -C lab-user -f "$lab/id_ed25519"
    ssh-keygen -q -t ed25519 -N '' -C stranger -f "$lab/other_key"
    cp "$lab/id_ed25519.pub" "$lab/authorized_keys"
    read -r _ key _ <"$lab/ssh_host_key.pub"
    for ((number = 1; number <= nodes; number++)); do
        for address in "$(loopback_address "$number")" "$(internal_address "$number")"; do
            listen+=("ListenAddress $address:$ssh_port")
            echo "[$address]:$ssh_port ssh-ed25519 $key" >>"$lab/known_hosts"
        done
    done
    {
        printf '%s\n' "${listen[@]}" "HostKey $lab/ssh_host_key" "AuthorizedKeysFile $lab/authorized_keys"
        printf '%s\n' 'AuthenticationMethods publickey' 'PermitRootLogin prohibit-password' 'UsePAM no' 'UseDNS no' \
            'StrictModes no' 'PrintMotd no' 'PidFile none' 'MaxStartups 200' 'MaxSessions 100' 'LogLevel VERBOSE' \
            'Subsystem sftp internal-sftp'
        # Change HOME so that logins skip the user's shell startup files, which could have side effects or block.
        echo "SetEnv HOME=$lab"
        [ "$members" = 1 ] || isolate_etcd_members
    } >"$lab/sshd_config"
    if [ "$(id -u)" = 0 ]; then
        unlock_own_account
        mount -t tmpfs -o mode=755 run /run
        mkdir -p /run/sshd
    fi
    start_server sshd /usr/sbin/sshd -D -e -f "$lab/sshd_config"
    start_jump_host
}
