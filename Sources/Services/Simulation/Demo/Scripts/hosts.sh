# Functions that start hosts with a Docker engine and sshd, and join them into a swarm. Source this file.
# shellcheck shell=bash disable=SC2154 # The script that sources this file sets the variables.

address() { echo "10.77.0.$(($1 + 1))"; }

host_names() {
    local number
    for ((number = 1; number <= managers; number++)); do echo "m$number"; done
    for ((number = 1; number <= workers; number++)); do echo "w$number"; done
}

engine() { local name=$1 && shift && docker -H "unix://$lab/$name/docker.sock" "$@"; }

write_keys() {
    local name number=0
    ssh-keygen -q -t ed25519 -N '' -C lab-user -f "$lab/id_ed25519"
    sed 's/^root:[^:]*:/root:*:/' /etc/shadow >"$lab/shadow"
    chmod 600 "$lab/shadow"
    # The fake `systemctl` always reboots the host, because no other command is needed.
    printf '#!/bin/sh\nkill -TERM 1\n' >"$lab/systemctl"
    chmod 755 "$lab/systemctl"
    for name in $(host_names); do
        number=$((number + 1))
        mkdir -p "$lab/$name"/{docker,etc,cgroup}
        ssh-keygen -q -t ed25519 -N '' -C "$name" -f "$lab/$name/host_key"
        printf '%s\t%s\n' "$name" "$(address "$number")" >>"$lab/hosts.tsv"
        echo "$name,$(address "$number") $(cut -d' ' -f1,2 "$lab/$name/host_key.pub")" >>"$lab/known_hosts"
        printf 'Host %s\n  HostName %s\n  User root\n  IdentityFile %s\n  UserKnownHostsFile %s\n' \
            "$name" "$(address "$number")" "$lab/id_ed25519" "$lab/known_hosts" >>"$lab/ssh_config"
    done
}

start_hosts() {
    local name address
    while read -r name address; do
        start_server "$name" supervise_host "$name" "$address"
    done <"$lab/hosts.tsv"
    for name in $(host_names); do wait_until 60 "the engine of $name" engine "$name" version; done
}

# Starts a host again whenever it goes down.
supervise_host() {
    local name=$1 address=$2 parent_netns
    parent_netns=$(readlink /proc/self/ns/net)
    while :; do
        unshare --net --mount --uts --ipc --pid --fork --kill-child "$here/swarm.sh" boot "$lab" "$name" "$address" &
        until [ "$(readlink "/proc/$!/ns/net")" != "$parent_netns" ]; do sleep 0.05; done
        ip link add "$name" type veth peer name eth0 netns $!
        ip link set "$name" master lab up
        wait $! || true
        date "+%T $name is off"
        sleep "${EVENKEEL_LAB_DOWNTIME:-20}"
    done
}

# Runs as PID 1 of a host.
boot() {
    local name=$1 address=$2 host_dir=$lab/$1
    mount --make-rprivate /
    mount -t proc proc /proc
    echo "$name" >/proc/sys/kernel/hostname
    # Mount a new sysfs for the host's own network devices, but keep the cgroups of the real machine.
    mount --rbind /sys/fs/cgroup "$host_dir/cgroup"
    mount -t sysfs sysfs /sys
    mount --rbind "$host_dir/cgroup" /sys/fs/cgroup
    mount -t tmpfs run /run
    mkdir -p /run/sshd
    # Each Docker engine stores its own key in /etc/docker.
    mount --bind "$host_dir/etc" /etc/docker
    mount --bind "$lab/shadow" /etc/shadow
    mount --bind "$lab/systemctl" "$(readlink -f /usr/bin/systemctl)"
    cat /proc/sys/kernel/random/uuid >/run/boot_id
    mount --bind /run/boot_id /proc/sys/kernel/random/boot_id

    until ip link show eth0 >/dev/null 2>&1; do sleep 0.05; done
    ip link set lo up
    ip address add "$address/24" dev eth0
    ip link set eth0 up
    ip route add default via "$(address 0)"
    # HOME is changed so that logins skip root's shell startup files, which could have side effects or block.
    /usr/sbin/sshd -f /dev/null -h "$host_dir/host_key" -o "ListenAddress=$address" -o "AuthorizedKeysFile=$lab/id_ed25519.pub" \
        -o PermitRootLogin=prohibit-password -o UseDNS=no -o StrictModes=no -o PidFile=none -o "Subsystem=sftp internal-sftp" \
        -o "SetEnv=PATH=$PATH HOME=$lab"
    rm -f "$host_dir/docker.sock"
    # The lab has no registry, so the engine must use its local images without a pull.
    DOCKER_SERVICE_PREFER_OFFLINE_IMAGE=1 dockerd --data-root "$host_dir/docker" --exec-root /run/docker \
        --pidfile /run/docker.pid -H unix:///run/docker.sock -H "unix://$host_dir/docker.sock" --storage-driver overlay2 \
        --cgroup-parent "/${lab##*/}/$name" --log-level warn &
    trap 'exit 0' TERM
    while :; do sleep 3600 & wait $! || true; done
}

# Builds the image lab/app and loads it on all hosts. The app serves /health on port 8080 after a start delay, and exits
# on SIGTERM.
load_image() {
    local root=$lab/image name
    mkdir -p "$root"/{bin,www,tmp,etc,proc,sys,dev}
    cp "$(command -v busybox)" "$root/bin/busybox"
    for name in sh sleep wget httpd usleep date echo cat; do ln -s busybox "$root/bin/$name"; done
    echo ok >"$root/www/health"
    cat >"$root/bin/app" <<'END'
#!/bin/sh
trap 'exit 0' TERM INT
sleep ${START:-3} & wait $!
httpd -f -p 8080 -h /www & wait $!
END
    chmod 755 "$root/bin/app"
    tar -C "$root" -c . | engine m1 import -c 'CMD ["/bin/app"]' - lab/app >/dev/null
    engine m1 save -o "$lab/image.tar" lab/app
    for name in $(host_names); do [ "$name" = m1 ] || engine "$name" load -q -i "$lab/image.tar" >/dev/null; done
}

# Creates a service with a health check. Options from the caller override the defaults.
create_service() {
    engine m1 service create --detach --no-resolve-image --health-interval 1s --health-timeout 5s --health-retries 5 \
        --health-start-period 60s --health-cmd 'wget -q -O /dev/null http://127.0.0.1:8080/health' "$@" >/dev/null
}

form_swarm() {
    local name role address
    engine m1 swarm init --advertise-addr "$(address 1)" >/dev/null
    while read -r name address; do
        [ "$name" != m1 ] || continue
        case $name in m*) role=manager ;; *) role=worker ;; esac
        engine "$name" swarm join --advertise-addr "$address" --token "$(engine m1 swarm join-token -q $role)" \
            "$(address 1):2377" >/dev/null
    done <"$lab/hosts.tsv"
    wait_until 60 "the swarm" all_nodes_ready
}

all_nodes_ready() {
    [ "$(engine m1 node ls --format '{{.Status}} {{.ManagerStatus}}' | grep -c -E '^Ready (Leader|Reachable)?$')" = \
        $((managers + workers)) ]
}

# Writes evenkeel.yaml and a reboot playbook. Each argument is an additional line for evenkeel.yaml.
write_settings() {
    local name address
    {
        printf 'swarm: {via: [m1, m2, m3]}\nssh: {identity: %s, knownHosts: %s, config: /dev/null}\n' \
            "$lab/id_ed25519" "$lab/known_hosts"
        printf '%s\n' "$@" 'nodes:'
        while read -r name address; do printf -- '- {match: {name: %s}, ssh: {host: %s}}\n' "$name" "$address"; done
    } <"$lab/hosts.tsv" >evenkeel.yaml
    printf 'name: reboot\nsteps:\n- {name: reboot, reboot: true}\n' >reboot.yaml
}
