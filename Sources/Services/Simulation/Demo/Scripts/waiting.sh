# Functions for logging, starting background servers, and waiting with a timeout. Source this file.
# shellcheck shell=bash disable=SC2154 # The script that sources this file sets the variables.

log() { printf 'lab: %4d s  %s\n' "$SECONDS" "$*"; }
fail() { printf 'lab: %s\n' "$*" >&2; exit 1; }

# start_server NAME COMMAND…: starts a server in the background, with its output in logs/NAME.log.
declare -A servers=()
start_server() {
    local name=$1
    shift
    "$@" >"$lab/logs/$name.log" 2>&1 </dev/null &
    servers[$name]=$!
}

# wait_until SECONDS DESCRIPTION COMMAND…: repeats the command until it succeeds.
# Fails at once if a server has exited, because the lab does not restart servers.
wait_until() {
    local end=$((SECONDS + $1)) what=$2 name
    shift 2
    until "$@" >/dev/null 2>&1; do
        for name in "${!servers[@]}"; do
            kill -0 "${servers[$name]}" 2>/dev/null ||
                fail "$name ended by itself: $(tail -n 1 "$lab/logs/$name.log")"
        done
        [ "$SECONDS" -lt "$end" ] || fail "waited in vain for $what"
        sleep 0.2
    done
}
