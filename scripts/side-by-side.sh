#!/usr/bin/env bash
# side-by-side.sh ROUNDS PART…: runs parts of the test suite as parallel processes.
#
# A part is a pattern for `swift test --filter`, or `-` for all remaining tests. List the slowest part first.
# The tests of one part run serially, so they do not slow each other down or leak file descriptors to child processes.
# SLOWEST=20 lists the 20 slowest tests. SKIP=PATTERN excludes tests from every part.
#
# The script does not use `swift test`, because its build lock would make the parts wait for each other.
set -euo pipefail

rounds=$1
shift
parts=("$@")
logs=$(mktemp -d)
# Run more parts than there are cores, because many tests mostly wait.
max_jobs=$((2 * $(nproc) + 1))
# Killing the test processes also stops the servers that they have started.
trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf "$logs"' EXIT

run() {
    local choice=(--filter "$1")
    if [ "$1" = - ]; then
        choice=(--skip ConformanceTests)
        for part in "${parts[@]}"; do [ "$part" = - ] || choice+=(--skip "$part"); done
    fi
    [ -z "${SKIP:-}" ] || choice+=(--skip "$SKIP")
    scripts/run-tests.sh --no-parallel "${choice[@]}"
}

for round in $(seq "$rounds"); do
    for index in "${!parts[@]}"; do
        while [ "$(jobs -rp | wc -l)" -ge "$max_jobs" ]; do wait -n || true; done
        { run "${parts[index]}" >"$logs/$index" 2>&1 && touch "$logs/$index.passed"; } &
    done
    wait
    failed=''
    for index in "${!parts[@]}"; do
        name=${parts[index]/#-/the other tests}
        if [ -e "$logs/$index.passed" ]; then
            rm "$logs/$index.passed"
            printf '%s: %s\n' "$name" "$(grep -ao 'Test run with.*' "$logs/$index")"
        else
            failed=1
            printf '%s: FAILED\n' "$name"
            grep -aE '✘|error:|Fatal' "$logs/$index" || tail -n 50 "$logs/$index"
        fi
    done
    [ -z "${SLOWEST:-}" ] || cat "$logs"/* | grep -a 'Test .* after .* seconds' | grep -av 'Test run with' |
        sed -E 's/.*Test (.*) (passed|failed) after ([0-9.]+) seconds.*/\3 \1/' | sort -rn | awk -v count="$SLOWEST" "NR <= count"
    [ "$rounds" = 1 ] || echo "round $round of $rounds: ${failed:+not }well"
    [ -z "$failed" ] || exit 1
done
