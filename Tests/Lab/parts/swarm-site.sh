# Functions that set the availability of swarm nodes, and find what a run has left behind. Source this file.
# shellcheck shell=bash disable=SC2154 # The script that sources this file sets the variables.

# shellcheck source=Sources/Services/Simulation/Demo/Scripts/hosts.sh
. "$here/../../Sources/Services/Simulation/Demo/Scripts/hosts.sh"

availability() {
    local state=$1 name
    shift
    for name; do engine m1 node update --availability "$state" "$name" >/dev/null; done
}

# leftovers IGNORED-HOST|none: prints the Lease, inactive nodes, labels and constraints that a finished run has left
# behind.
leftovers() {
    local service
    engine m1 config ls --format '{{.Name}}' | grep evenkeel-lease || true
    engine m1 node ls --format '{{.Hostname}} {{.Availability}}' | grep -v Active | grep -v "^$1 " || true
    # shellcheck disable=SC2046
    engine m1 node inspect $(engine m1 node ls --quiet) --format '{{.Spec.Labels}}' | grep evenkeel || true
    for service in $(engine m1 service ls --quiet); do
        engine m1 service inspect "$service" --format '{{.Spec.Labels}} {{.Spec.TaskTemplate.Placement}} {{.Spec.UpdateConfig}}' |
            grep -E 'evenkeel|node.id' || true
    done
}
