#!/usr/bin/env bash
# Runs the built tests with options of `swift test`:  run-tests.sh [--filter PATTERN] [--skip PATTERN] [--no-parallel]
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/test-program.sh"
check_patterns "$@"
# A lab has its own namespaces, and its tests must reach its servers.
if [ -n "${EVENKEEL_LAB:-}${EVENKEEL_SWARM_LAB:-}" ]; then exec "${test_program[@]}" "$@"; fi
exec "$here/isolated.sh" "${test_program[@]}" "$@"
