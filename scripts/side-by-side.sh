#!/usr/bin/env bash
# Runs the built tests in parallel processes, and says what was skipped:  side-by-side.sh [--filter PATTERN] [--skip PATTERN]
#
# The tests of one part run serially, so they do not slow each other down or leak file descriptors to child processes.
# SLOWEST=20 lists the 20 slowest tests.
#
# The script does not use `swift test`, because its build lock would make the parts wait for each other.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=test-program.sh
. "$PWD/scripts/test-program.sh"

# No test matches two of these patterns. The slowest parts come first.
parts=(
    '^EvenkeelCommandsTests\.(?!EndToEndTests|UnattendedTests|RunFeatureTests)' '^ExecutionTests|^ReportingTests'
    'EndToEndTests/R' 'EndToEndTests/[A-Q]' 'EndToEndTests/[S-Z]' '^ContractTests|^SimulationTests' '^ScenarioTests'
    'UnattendedTests/Agent[FK]' 'UnattendedTests/Agent[^FK]' 'UnattendedTests/(?!Agent)'
    'RunFeatureTests/[A-M]' 'RunFeatureTests/[N-O]' 'RunFeatureTests/[P-Z]' '^SSHTests' '^PlanningTests'
    '^NodeAccessTests\.[A-J]' '^NodeAccessTests\.K' '^NodeAccessTests\.[L-Q]' '^NodeAccessTests\.[R-Z]'
)
in_a_part=$(IFS='|' && echo "${parts[*]}")
# More parts run than there are cores, because many tests mostly wait.
max_jobs=$((2 * $(nproc) + 1))

check_patterns "$@"
filter='' skip=()
while [ $# -gt 0 ]; do
    case $1 in
    --filter) filter=$2 test_names=$(grep -P -- "$2" <<<"$test_names") ;;
    --skip) skip=(--skip "$2") test_names=$(grep -vP -- "$2" <<<"$test_names") ;;
    *) echo 'usage: side-by-side.sh [--filter PATTERN] [--skip PATTERN]' >&2 && exit 2 ;;
    esac
    shift 2
done

logs=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf "$logs"' EXIT
titles=() processes=()

# start_part TITLE OPTION…
start_part() {
    while [ "$(jobs -rp | wc -l)" -ge "$max_jobs" ]; do wait -n || true; done
    scripts/isolated.sh "${test_program[@]}" --no-parallel "${skip[@]}" "${@:2}" >"$logs/${#titles[@]}" 2>&1 &
    titles+=("$1") processes+=($!)
}

if grep -qvP -- "$in_a_part" <<<"$test_names"; then
    start_part 'the other tests' --skip "$in_a_part" ${filter:+--filter "$filter"}
fi
for part in "${parts[@]}"; do
    # Two `--filter` options would select the tests that match either, so one pattern requires both.
    if grep -qP -- "$part" <<<"$test_names"; then start_part "$part" --filter "${filter:+^(?=.*(?:$filter)).*}(?:$part)"; fi
done

code=0
for index in "${!titles[@]}"; do
    if wait "${processes[index]}"; then
        printf '%s: %s\n' "${titles[index]}" "$(grep -ao 'Test run with.*' "$logs/$index")"
    else
        code=1
        printf '%s: FAILED\n' "${titles[index]}"
        grep -avE '^(◇|✔|➜|↳ (Testing Library|Target Platform))' "$logs/$index" || true
        # If no test has failed, the last lines tell why the program did, such as a crash.
        grep -aq '✘ Test run with' "$logs/$index" || tail -n 50 "$logs/$index"
    fi
done

# lines_about WORDS: the lines that say this about a single test.
lines_about() { cat "$logs"/* | grep -aE "^[^ ]+ Test .* $1" | grep -av 'Test run with' || true; }

if [ -n "${SLOWEST:-}" ]; then
    lines_about '(passed|failed) after' | sed -E 's/.*Test (.*) (passed|failed) after ([0-9.]+) seconds.*/\3 \1/' |
        sort -rn | sed -n "1,${SLOWEST}p"
fi
skipped=$(lines_about 'skipped(\.|: ".*")$')
if [ -n "$skipped" ]; then
    printf '\nSkipped tests ("make slow-status" lists the slow tests):\n'
    sed -E 's/.* skipped: "(.*)"$/\1/; s/.* skipped\.$/without a reason/' <<<"$skipped" | sort | uniq -c | sort -rn
fi
[ "${EVENKEEL_THOROUGH:-}" = 1 ] || echo 'Tests with random cases ran a sample of them. The slow test thorough runs all.'
grep -ah '^warning: ' "$logs"/* | sort -u || true
echo "$(lines_about 'passed after [0-9]' | wc -l) passed, $(lines_about 'failed after [0-9]' | wc -l) failed, $(grep -c . <<<"$skipped") skipped"
exit "$code"
