#!/usr/bin/env bash
# The Swarm demo: prints and runs the commands that a user would type. Start it through swarm.sh:
#
#   swarm.sh run --workers 1 -- tour.sh EVENKEEL [RUN-OPTION…]
set -Eeuo pipefail

lab=$EVENKEEL_SWARM_LAB
program=$1
shift
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/waiting.sh"
. "$here/hosts.sh"

all_replicas_running() { ! engine m1 service ls --format '{{.Replicas}}' | awk -F / '$1 != $2 { bad = 1 } END { exit !bad }'; }

step() {
    printf '\n$ evenkeel %s\n' "$*" >&2
    "$program" "$@"
}

mkdir -p "$lab/site"
cd "$lab/site"
# Keep the run's state in the lab folder, so that it is deleted after the demo.
export XDG_STATE_HOME=$lab/state
# shellcheck disable=SC2119 # No additional settings are needed.
write_settings
create_service --name web --replicas 3 lab/app
create_service --name api --replicas 2 lab/app
create_service --name database --mount type=volume,source=data,target=/data lab/app
wait_until 120 "the services" all_replicas_running
echo "A Docker Swarm of $(wc -l <"$lab/hosts.tsv") hosts is up, each with an engine of its own. This is what you would type:" >&2
step plan maintenance --playbook reboot.yaml --save plan.json
step run plan.json "$@"
step report
