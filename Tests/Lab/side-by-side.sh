#!/usr/bin/env bash
# Runs parts of the tests as processes side by side:  side-by-side.sh ROUNDS PART…
#
# A part is a pattern for `swift test --filter`, or `-` for the tests that no other part has; name the longest first. Within a part
# one test runs after another, and few parts run at once: so each test takes hardly longer than by itself, and no program
# inherits what another test has open. SLOWEST=20 names the twenty tests that took longest. SKIP=PATTERN leaves tests out
# of every part.
#
# It starts the built tests themselves, as `swift test` would: two of that would wait for each other.
set -euo pipefail

rounds=$1
shift
parts=("$@")
logs=$(mktemp -d)
# Some wait where others work.
most=$((2 * $(nproc) + 1))
# The tests' servers end with them.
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
        while [ "$(jobs -rp | wc -l)" -ge "$most" ]; do wait -n || true; done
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
        sed -E 's/.*Test (.*) (passed|failed) after ([0-9.]+) seconds.*/\3 \1/' | sort -rn | awk -v most="$SLOWEST" "NR <= most"
    [ "$rounds" = 1 ] || echo "round $round of $rounds: ${failed:+not }well"
    [ -z "$failed" ] || exit 1
done
