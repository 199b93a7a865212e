#!/usr/bin/env bash
# Injects faults into runs on a swarm, and checks that each run ends as docs/support.md describes:
#
#   swarm.sh run -- swarm-faults.sh EVENKEEL [FAULT…]
set -Eeuo pipefail

lab=$EVENKEEL_SWARM_LAB
program=$1
shift
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/parts/common.sh"
. "$here/parts/swarm-site.sh"
faults=("$@")
[ $# -gt 0 ] || faults=(rollout_paused fits_nowhere_else never_healthy stack_deployed quorum_lost manager_dead taken_over host_replaced)

create() { create_service --health-retries 3 --health-start-period 10s --name "$@"; }

replicas() { engine m1 service ls --filter "name=$1" --format '{{.Replicas}}' | cut -d' ' -f1; }
runs() { [ "$(replicas "$1")" = "$2" ]; }
update_is() { [ "$(engine m1 service inspect "$1" --format '{{.UpdateStatus.State}}')" = "$2" ]; }
host() { ssh -F "$lab/ssh_config" -o LogLevel=ERROR "$@"; }

plan() { "$program" plan maintenance --playbook reboot.yaml --output json "$@" >plan.json; }
expect() { grep -qF -- "$1" "$2" || fail "$fault: not said: $1; said was: $(tail -n 30 "$2")"; }

# Starts the run in the background, and waits until it has paused or drained the first host.
start_run() {
    "$program" run plan.json --state-dir "state-$fault" >run.log 2>&1 &
    run=$!
    wait_until 60 "the first host's turn" has_run_started
}
has_run_started() { engine m1 node ls --format '{{.Availability}}' | grep -qv Active; }
expect_run_succeeds() { wait "$run" || fail "$fault: the run ended with $?: $(tail -n 30 run.log)"; }

rollout_paused() {
    create web --replicas 3 --update-failure-action pause --update-monitor 2s lab/app
    wait_until 60 web runs web 3/3
    engine m1 service update --detach --no-resolve-image --args /bin/false web >/dev/null
    wait_until 60 "the update's failure" update_is web paused
    plan || true
    expect 'an update of web is paused' plan.json
    "$program" doctor >doctor.txt && fail "$fault: doctor finds nothing broken"
    expect 'an update of web is paused' doctor.txt
    engine m1 service rollback --detach web >/dev/null
    wait_until 60 "the rollback" update_is web rollback_completed
    plan
}

fits_nowhere_else() {
    create pinned --constraint node.hostname==w1 lab/app
    wait_until 60 pinned runs pinned 1/1
    plan --selector node.hostname=w1
    expect '"pinned' plan.json
    "$program" run plan.json --state-dir "state-$fault" >run.log 2>&1 || fail "$fault: $(tail -n 30 run.log)"
    wait_until 60 "pinned to be back" runs pinned 1/1
}

# Replacement tasks never become healthy, because a file that they need is missing.
never_healthy() {
    mkdir -p "$lab/switch"
    touch "$lab/switch/on"
    create unhealthy --constraint node.role==worker --mount "type=bind,source=$lab/switch,target=/switch,readonly" lab/app \
        sh -c 'test -e /switch/on && exec /bin/app; sleep 3600'
    wait_until 60 unhealthy runs unhealthy 1/1
    local node
    node=$(engine m1 service ps --filter desired-state=running --format '{{.Node}}' unhealthy)
    rm "$lab/switch/on"
    plan --selector "node.hostname=$node"
    "$program" run plan.json --state-dir "state-$fault" >run.log 2>&1 && fail "$fault: the run claims to have served $node"
    log "$fault: $(tail -n 3 run.log | tr '\n' ' ')"
    [ "$(engine m1 service ps --filter desired-state=running --filter "node=$node" --format '{{.CurrentState}}' unhealthy |
        cut -d' ' -f1)" = Running ] || fail "$fault: the old task does not serve"
    touch "$lab/switch/on"
    "$program" resume --state-dir "state-$fault" >run.log 2>&1 || fail "$fault: resume: $(tail -n 30 run.log)"
    wait_until 60 unhealthy runs unhealthy 1/1
}

# `docker stack deploy` during a run resets the services, and so removes the run's temporary changes.
stack_deployed() {
    cat >stack.yaml <<'END'
version: "3.8"
services:
  front:
    image: lab/app
    healthcheck: {test: "wget -q -O /dev/null http://127.0.0.1:8080/health", interval: 1s, retries: 3, start_period: 10s}
    environment: {COLOUR: "${COLOUR}"}
    deploy: {replicas: 4, update_config: {order: start-first}}
END
    COLOUR=green engine m1 stack deploy --resolve-image never -c stack.yaml shop >/dev/null 2>&1
    wait_until 60 shop runs shop_front 4/4
    plan --selector node.role=worker
    start_run
    wait_until 60 "a move" is_moving
    COLOUR=blue engine m1 stack deploy --resolve-image never -c stack.yaml shop >/dev/null 2>&1
    expect_run_succeeds
    wait_until 60 shop runs shop_front 4/4
    engine m1 service inspect shop_front --format '{{.Spec.TaskTemplate.ContainerSpec.Env}}' | grep -q blue ||
        fail "$fault: the deployment was undone"
}
is_moving() { engine m1 service inspect shop_front --format '{{.Spec.Labels}}' | grep -q evenkeel.away; }

quorum_lost() {
    create api --replicas 2 lab/app
    wait_until 60 api runs api 2/2
    plan --selector node.role=worker
    start_run
    host m2 systemctl reboot || true
    host m3 systemctl reboot || true
    log "$fault: two of three managers are down"
    expect_run_succeeds
}

# One manager is down. The run must wait, because taking out another manager would break the quorum. It waits before
# the first reboot if the swarm has noticed the death by then, and otherwise before the next wave.
manager_dead() {
    plan --skip m3
    start_run
    host m3 pkill -KILL dockerd
    log "$fault: the engine of m3 is dead"
    wait_until 300 "the run to wait" grep -q -e 'cannot start yet.*m3 is not Ready' \
        -e "waiting to start the next step, because only 1 of 3 Swarm Raft members would remain in service .* already out of service: m3" run.log
    [ "$(engine m1 node ls --format '{{.Status}} {{.ManagerStatus}}' | grep -cE '^Ready (Leader|Reachable)')" = 2 ] ||
        fail "$fault: a second manager has left"
    host m3 systemctl reboot || true
    expect_run_succeeds
}

# Another machine takes over a killed run, using only the state in the swarm. A later `docker service rollback` must not
# restore any of Evenkeel's temporary changes.
taken_over() {
    local before after digest
    create api --replicas 4 lab/app
    wait_until 60 api runs api 4/4
    before=$(engine m1 service inspect api --format '{{json .Spec}}')
    plan --selector node.role=worker
    start_run
    sleep 2
    kill -KILL "$run"
    wait "$run" 2>/dev/null || true
    digest=$("$program" plan show plan.json --scripts | sed -n 's/^Digest.*: //p')
    wait_until 90 "the takeover" "$program" resume --from-cluster --playbook-digest "$digest" --state-dir elsewhere
    engine m1 service rollback --detach api >/dev/null
    after=$(engine m1 service inspect api --format '{{json .Spec}}')
    [ "$before" = "$after" ] || fail "$fault: a rollback makes $after of $before"
}

# A worker takes the place of a dead manager. The dead one leaves the quorum first, also while the worker does not
# answer. A run that is killed in between still promotes the worker.
host_replaced() {
    local roles
    host m3 pkill -KILL dockerd
    wait_until 60 "m3 to be missed" is_down m3
    engine m1 node update --label-add disk=ssd m3 >/dev/null
    "$program" plan replace m3 --with w2 --delete-node --output json >plan.json
    host w2 pkill -STOP dockerd
    "$program" run plan.json --state-dir "state-$fault" >run.log 2>&1 &
    run=$!
    wait_until 30 "m3 to leave the managers" has_left_managers m3
    kill -KILL "$run"
    wait "$run" 2>/dev/null || true
    host w2 pkill -CONT dockerd
    "$program" resume --state-dir "state-$fault" >run.log 2>&1 || fail "$fault: $(tail -n 30 run.log)"
    roles=$(engine m1 node ls --format '{{.Hostname}}:{{.ManagerStatus}}' | sort | tr '\n' ' ')
    [[ $roles =~ ^m1:(Leader|Reachable)\ m2:(Leader|Reachable)\ w1:\ w2:Reachable\ $ ]] || fail "$fault: $roles"
    engine m1 node inspect w2 --format '{{.Spec.Labels}}' | grep -q disk:ssd || fail "$fault: w2 lacks the label"
}
has_left_managers() { engine m1 node ls --format '{{.Hostname}}:{{.ManagerStatus}}' | grep -qx "$1:"; }
is_down() { engine m1 node ls --format '{{.Hostname}} {{.Status}}' | grep -q "^$1 Down"; }

mkdir -p "$lab/faults"
cd "$lab/faults"
write_settings 'timeouts: {drain: 60s}'
for fault in "${faults[@]}"; do
    began=$SECONDS
    "$fault"
    left=$(leftovers none)
    [ -z "$left" ] || fail "$fault: left behind: $left"
    log "$fault: as promised, after $((SECONDS - began)) s"
    # shellcheck disable=SC2046
    [ -z "$(engine m1 service ls --quiet)" ] || engine m1 service rm $(engine m1 service ls --quiet) >/dev/null
done
