#!/usr/bin/env bash
# Runs the built tests with options of `swift test`:  run-tests.sh [--filter PATTERN] [--skip PATTERN] [--no-parallel]
#
# `swift test` passes if a pattern matches no test, so a renamed suite would silently stop running. This script fails instead.
# It checks each alternative of `A|B` by itself, so a pattern must have no `|` inside parentheses.
set -euo pipefail

project=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
tests=("$project/.build/debug/evenkeelPackageTests.xctest" --testing-library swift-testing)
names=$("${tests[@]}" --list-tests)

previous=''
for argument in "$@"; do
    if [ "$previous" = --filter ] || [ "$previous" = --skip ]; then
        IFS='|' read -ra alternatives <<<"$argument"
        for alternative in "${alternatives[@]}"; do
            if ! grep -qP -- "$alternative" <<<"$names"; then
                echo "error: $previous $alternative matches no test" >&2
                exit 1
            fi
        done
    fi
    previous=$argument
done
exec "${tests[@]}" "$@"
