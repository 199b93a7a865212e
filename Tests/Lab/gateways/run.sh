#!/usr/bin/env bash
# run.sh [CASE…]: logs in through real OpenSSH 10 servers, in network and mount namespaces of its own. It needs root.
#
# The build of conda-forge has no PAM, and so no keyboard-interactive. The sshd of Debian 13 asks those questions.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cache=${EVENKEEL_LAB_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/evenkeel}/openssh-10

if [ ! -e "$cache/complete" ]; then
  rm -rf "$cache"
  micromamba create --yes --quiet --prefix "$cache/conda" --override-channels --channel conda-forge 'openssh=10'
  "$here/../debian-download.sh" trixie "$cache/debian" openssh-server libc6 libssl3t64 libwtmpdb0
  for package in "$cache"/debian/*.deb; do dpkg --extract "$package" "$cache/debian"; done
  libraries=$(echo "$cache"/debian/usr/lib/*-linux-gnu)
  for program in sbin/sshd lib/openssh/sshd-session lib/openssh/sshd-auth; do
    printf '#!/bin/sh\nexec %s --library-path %s %s "$@"\n' "$libraries"/ld-linux* "$libraries" "$cache/debian/usr/$program" |
      install -m 755 /dev/stdin "$cache/${program##*/}"
  done
  touch "$cache/complete"
fi
exec unshare --net --mount python3 -B "$here/gateway_cases.py" "$cache" \
  "$(realpath "${EVENKEEL_PROGRAM:-$here/../../../.build/debug/evenkeel}")" "$@"
