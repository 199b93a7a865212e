#!/usr/bin/env bash
# Builds the program of an earlier commit, once, and prints its path:  build-release.sh COMMIT
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
folder=$PWD/.build/releases/$1
if [ ! -x "$folder/evenkeel" ]; then
    rm -rf "$folder"
    mkdir -p "$folder/source"
    git archive "$1" | tar -x -C "$folder/source"
    swift build --package-path "$folder/source" --product evenkeel --disable-index-store -debug-info-format none >&2
    mv "$folder/source/.build/debug/evenkeel" "$folder/evenkeel"
    rm -rf "$folder/source"
fi
echo "$folder/evenkeel"
