#!/usr/bin/env bash
# Builds one test target with only the modules that it needs, and runs its tests:  test-one-target.sh TARGET[.SUITE]
#
# The build has its own folder, and optimises nothing, so that it is quick after an edit.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
target=${1%%.*}
targets=$(find Tests -maxdepth 2 -type d -name '?*Tests' -printf '%f\n' | sort)
if ! grep -qxF -- "$target" <<<"$targets"; then
    echo "error: there is no test target $target; name one of these: ${targets//$'\n'/ }" >&2
    exit 1
fi

export EVENKEEL_TEST_TARGET=$target EVENKEEL_UNOPTIMISED=1 EVENKEEL_BUILD_FOLDER=.build-only
# `--build-tests` would also build the modules that no test target needs.
scripts/build.sh --product evenkeelPackageTests
# These tests start the program, which SwiftPM does not link for them.
case $target in EvenkeelCommandsTests | ConformanceTests) scripts/build.sh --product evenkeel ;; esac
# Swift's `\b` finds no end of a word before the dot in `Target.Suite`.
exec scripts/side-by-side.sh --filter "^$1(?!\\w)"
