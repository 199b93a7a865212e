#!/usr/bin/env bash
# Reboots the hosts of a swarm one after another, while clients send about 20 requests per second to each service. Fails
# if a request fails or if Evenkeel leaves anything behind. Start it through swarm.sh, with one extra worker for the
# clients:
#
#    swarm.sh run --workers 3 -- swarm-run.sh EVENKEEL [KILLS]
#
# KILLS is the number of times that the run is killed at a random moment and resumed.
set -Eeuo pipefail

lab=$EVENKEEL_SWARM_LAB
program=$1
kills=${2:-0}
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/parts/common.sh"
. "$here/parts/swarm-site.sh"
. "$here/parts/killed-run.sh"

hosts=$(cut -f1 "$lab/hosts.tsv")
client=$(tail -n 1 "$lab/hosts.tsv" | cut -f1)
# NAME:REPLICAS. The clients call `services`, which can move without downtime. `others` only have to run again
# afterwards.
services=(web:3 api:2 cart:2 solo:1)
others=(pinned:1 edge:1 store:1)
work=$lab/campaign
mkdir -p "$work"
cd "$work"

# Runs a command while only w1 accepts tasks. All tasks end up on one host, as they do after earlier drains.
on_one_host() {
    # shellcheck disable=SC2086
    availability pause $hosts
    availability active w1
    "$@"
    wait_until 120 "the services" all_replicas_running
    # shellcheck disable=SC2086
    availability active $hosts
}

create_services() {
    local entry
    for entry in "${services[@]}"; do
        create_service --name "${entry%:*}" --replicas "${entry#*:}" --network shop --endpoint-mode dnsrr lab/app
    done
    create_service --name pinned --constraint node.role==worker lab/app
    create_service --name edge --publish mode=host,target=8080,published=8081 lab/app
    create_service --name store --mount type=volume,source=data,target=/data lab/app
    create_service --name agent --mode global lab/app
}

restart_services() {
    local entry
    for entry in "${services[@]}"; do engine m1 service update --detach --force "${entry%:*}" >/dev/null; done
    wait_until 120 "the services on one host" all_on_one_host
}

all_on_one_host() {
    local entry
    for entry in "${services[@]}"; do
        [ "$(engine m1 service ps --filter desired-state=running --format '{{.Node}}' "${entry%:*}" | sort -u)" = w1 ]
    done
}

is_empty() { [ -z "$(engine "$1" ps --quiet --filter label=com.docker.swarm.task.id)" ]; }

# Drains a host without Evenkeel, for comparison. This also proves that the clients can detect failed requests.
drain_without_evenkeel() {
    on_one_host restart_services
    availability pause "$client"
    sleep 3
    local before all
    before=$(count failed) all=$(wc -l <answers)
    availability drain w1
    wait_until 60 "the end of the tasks" is_empty w1
    wait_until 120 "the services elsewhere" all_replicas_running
    sleep 2
    plain=$(($(count failed) - before))
    log "a plain drain of one host: $plain of $(($(wc -l <answers) - all)) requests failed"
    availability active w1
}

all_replicas_running() {
    local entry
    for entry in "${services[@]}" "${others[@]}"; do
        [ "$(engine m1 service ls --filter "name=${entry%:*}" --format '{{.Replicas}}')" = "${entry#*:}/${entry#*:}" ]
    done
}

# Starts the clients in a container on the services' network. The container mounts this machine's Python.
start_clients() {
    local entry libraries=()
    for entry in /usr /lib /lib64; do libraries+=(--volume "$(readlink -f "$entry"):$entry:ro"); done
    engine "$client" run --detach --name clients --network shop "${libraries[@]}" --volume "$here/parts:/parts:ro" \
        --volume "$work:/client" lab/app /usr/bin/python3 /parts/clients.py /client/answers "${services[@]%:*}" >/dev/null
    # Pause the host last, because a paused host cannot join an overlay network.
    availability pause "$client"
}

count() { grep -c "$1" answers || true; }

# shellcheck disable=SC2119 # No additional settings are needed.
write_settings
engine m1 network create --driver overlay --attachable shop >/dev/null
on_one_host create_services
start_clients
sleep 3
log "all tasks on one host, clients are asking"
"$program" plan maintenance --playbook reboot.yaml --skip "$client" --output json >plan.json
began=$SECONDS
run_with_kills $((600 / (kills + 10)))
log "$((SECONDS - began)) s for $(($(wc -l <<<"$hosts") - 1)) hosts"
failed=$(count failed)
log "$failed of $(wc -l <answers) requests failed"
left=$(leftovers "$client")
[ -z "$left" ] || fail "left behind: $left"
[ "$failed" = 0 ] || fail "requests failed"
drain_without_evenkeel
[ "$plain" -gt 0 ] || fail "the clients notice nothing"
