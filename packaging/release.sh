# Variables and functions for the release in dist/. The other scripts here source this file.
# shellcheck shell=bash disable=SC2034 # The scripts that source this file use the variables.
set -Eeuo pipefail
export LC_ALL=C TZ=UTC
umask 022

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
project=$(dirname "$here")
dist=$project/dist
fail() { printf 'packaging: %s\n' "$*" >&2; exit 1; }
trap 'fail "$0 stopped in line $LINENO: $BASH_COMMAND"' ERR

[ -x "$dist/evenkeel" ] || fail "there is no dist/evenkeel: run make release first"
# The names of packages and images have the release alone, without the commit.
IFS=+ read -r version commit < <("$dist/evenkeel" --version)
# All files get the time of the commit, so that the packages are reproducible.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$("$project/scripts/source-commit.sh" time)}
export SOURCE_DATE_EPOCH
case $(uname -m) in
x86_64) architecture=amd64 ;;
aarch64) architecture=arm64 ;;
*) fail "no package was ever made for $(uname -m)" ;;
esac

# The playbooks are built into the program. These copies are for users who read them, or refer to them by path.
install_playbooks() {
    install -D -m 0644 -t "$1/share/evenkeel/playbooks" "$project"/playbooks/*.yaml
    install -D -m 0644 -t "$1/share/evenkeel/playbooks/library" "$project"/playbooks/library/*
}

install_notices() { install -D -m 0644 -t "$1/share/doc/evenkeel" "$dist/NOTICES.txt" "$dist/evenkeel.spdx.json"; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
