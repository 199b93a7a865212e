#!/usr/bin/env bash
# Reboots three Compose hosts behind a real HAProxy, while a client sends about 20 requests per second. Fails if a
# request fails or if Evenkeel leaves anything behind. Start it through swarm.sh:
#
#    swarm.sh run --managers 3 --workers 0 --plain -- compose-run.sh EVENKEEL [KILLS]
#
# The script needs haproxy and socat.
#
# KILLS is the number of times that the run is killed at a random moment and resumed.
set -Eeuo pipefail

lab=$EVENKEEL_SWARM_LAB
program=$1
kills=${2:-0}
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/parts/common.sh"
. "$here/../../Sources/Services/Simulation/Demo/Scripts/hosts.sh"
. "$here/parts/killed-run.sh"

work=$lab/campaign
mkdir -p "$work"
cd "$work"

# Starts a container with the labels that Docker Compose would set.
compose_up() {
    local host=$1 service=$2 needs=$3
    shift 3
    engine "$host" run --detach --name "shop-$service-1" --label com.docker.compose.project=shop \
        --label "com.docker.compose.service=$service" --label com.docker.compose.container-number=1 \
        --label com.docker.compose.oneoff=False --label "com.docker.compose.depends_on=$needs" "$@" lab/app >/dev/null
}

start_projects() {
    local host policy health='wget -q -O /dev/null http://127.0.0.1:8080/health'
    local checked=(--health-cmd "$health" --health-interval 1s --health-timeout 5s --health-start-period 60s)
    for host in m1 m2; do
        compose_up "$host" cache '' --restart unless-stopped "${checked[@]}"
        compose_up "$host" web cache:service_healthy:false --restart always --publish 8080:8080 "${checked[@]}"
        # A container that the user has stopped must stay stopped.
        compose_up "$host" report '' --restart unless-stopped
        engine "$host" stop --time 1 shop-report-1 >/dev/null
    done
    # Test each restart policy with a running and a stopped container. A plain reboot would not restore these states.
    for policy in no on-failure unless-stopped always; do
        compose_up m3 "runs-$policy" '' --restart "$policy"
        [ "$policy" != always ] || continue
        compose_up m3 "rests-$policy" '' --restart "$policy"
        engine m3 stop --time 1 "shop-rests-$policy-1" >/dev/null
    done
    wait_until 60 "the projects" all_healthy
}

all_healthy() {
    local host
    for host in m1 m2; do [ "$(engine "$host" ps --filter health=healthy --quiet | wc -l)" = 2 ] || return 1; done
}

running() { for host in m1 m2 m3; do engine "$host" ps --no-trunc --format "$host {{.ID}} {{.Names}}"; done | sort; }

start_balancer() {
    local host
    {
        printf 'global\n  stats socket %s/haproxy.sock level admin\n' "$work"
        printf 'defaults\n  mode http\n  timeout connect 2s\n  timeout client 20s\n  timeout server 20s\n'
        printf 'frontend shop\n  bind 127.0.0.1:8000\n  default_backend web\nbackend web\n  option httpchk GET /health\n'
        for host in m1 m2; do
            printf '  server %s %s:8080 check inter 500ms fall 2 rise 1\n' "$host" "$(awk -v host="$host" '$1 == host { print $2 }' "$lab/hosts.tsv")"
        done
    } >haproxy.cfg
    haproxy -f haproxy.cfg -db >haproxy.log 2>&1 &
    wait_until 10 "the balancer" curl -fsS -o /dev/null http://127.0.0.1:8000/health
}

write_compose_settings() {
    local name address
    {
        printf 'compose: {hosts: [m1, m2, m3]}\nssh: {identity: %s, knownHosts: %s, config: /dev/null}\nnodes:\n' \
            "$lab/id_ed25519" "$lab/known_hosts"
        while read -r name address; do printf -- '- {match: {name: %s}, ssh: {host: %s}}\n' "$name" "$address"; done
    } <"$lab/hosts.tsv" >evenkeel.yaml
    # shellcheck disable=SC2016 # Evenkeel expands $HOST.
    printf 'balancer: {haproxy: %s/haproxy.sock, servers: [web/$HOST]}\n' "$work" >>evenkeel.yaml
    printf 'name: reboot\nsteps:\n- {name: reboot, reboot: true}\n' >reboot.yaml
}

# Prints what a finished run has left behind: volumes of Evenkeel, and HAProxy servers that are not up.
leftovers() {
    local host
    for host in m1 m2 m3; do engine "$host" volume ls --quiet | grep evenkeel || true; done
    echo 'show stat' | socat stdio "unix-connect:haproxy.sock" | awk -F, '$1 == "web" && $2 ~ /^m[12]$/ && $18 != "UP" { print $2, $18 }'
}

write_compose_settings
start_projects
start_balancer
running >before
python3 "$here/parts/clients.py" answers 127.0.0.1:8000 &
sleep 2
log "$(wc -l <before) containers on 3 hosts, a client is asking"
"$program" plan maintenance --playbook reboot.yaml --save plan.json
began=$SECONDS
run_with_kills 14
log "$((SECONDS - began)) s for 3 hosts"
sleep 1
failed=$(grep -c failed answers || true)
log "$failed of $(wc -l <answers) requests failed"
running >after
diff before after || fail "other containers run than before"
left=$(leftovers)
[ -z "$left" ] || fail "left behind: $left"
[ "$failed" = 0 ] || { grep failed answers | tail -n 20 && fail "requests failed"; }
