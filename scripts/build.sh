#!/usr/bin/env bash
# The debug build that all Makefile targets share, with options of `swift build`:  build.sh [--build-tests]
#
# To be fast, it writes no debug information and no index of the system's modules. The project's own index costs little,
# and SwiftPM needs it to build the tests.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
folder=${EVENKEEL_BUILD_FOLDER:-.build}
flags=(-debug-info-format none -Xswiftc -index-ignore-system-modules)
# After a plain `swift build`, its flags stay, because other flags would compile everything again.
if grep -qsF '"-g"' "$folder/debug.yaml"; then flags=(); fi
exec swift build --scratch-path "$folder" "${flags[@]}" "$@"
