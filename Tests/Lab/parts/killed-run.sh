# Functions that kill and resume a run repeatedly. The script that sources this file defines $program, $kills and `log`.
# shellcheck shell=bash disable=SC2154 # The script that sources this file sets the variables.

# Chooses `resume`, or `run` if the run was killed before it wrote its journal.
choose_command() {
    command=(resume)
    "$program" status --state-dir state >/dev/null 2>&1 || [ $? != 1 ] || command=(run plan.json)
}

# run_with_kills SECONDS: kills and resumes the run $kills times, each time after at most SECONDS. Then finishes the
# run.
run_with_kills() {
    local max_seconds=$1 killed=0 failures=0 pause command=(run plan.json)
    while [ "$killed" -lt "$kills" ]; do
        "$program" "${command[@]}" --state-dir state >>run.log 2>&1 &
        pause=$((RANDOM % max_seconds + 1))
        sleep "$pause"
        if kill -KILL $! 2>/dev/null; then
            wait $! 2>/dev/null || true
            killed=$((killed + 1))
            log "killed after $pause s"
        else
            wait $! && return
            # The command fails if it cannot log in to a host that is rebooting, so try again.
            failures=$((failures + 1))
            [ "$failures" -lt 20 ] || break
            sleep 1
        fi
        choose_command
    done
    for ((failures = 0; failures < 10; failures++)); do
        "$program" "${command[@]}" --state-dir state && return
        sleep 5
        choose_command
    done
    tail -n 5 run.log >&2
    return 1
}
