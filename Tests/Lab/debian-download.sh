#!/bin/bash
# debian-download.sh SUITE FOLDER PACKAGE...: gets packages of a Debian release, and leaves this machine's sources alone.
set -euo pipefail
suite=$1 folder=$2
# shellcheck disable=SC2016  # apt-get expands $(REPO_URI).
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p)
mkdir -p "$folder"/{lists/partial,cache/archives/partial}
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >"$folder/sources.list"
apt=(apt-get -qq -o Dir::Etc::SourceList="$folder/sources.list" -o Dir::Etc::SourceParts=/dev/null
  -o Dir::State::Lists="$folder/lists" -o Dir::Cache="$folder/cache" -o APT::Sandbox::User=root)
cd "$folder"
"${apt[@]}" update
"${apt[@]}" download "${@:3}"
rm -rf lists cache
