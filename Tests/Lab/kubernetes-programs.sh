#!/usr/bin/env bash
# Prints the folder with the programs of one Kubernetes version: kube-apiserver, kube-controller-manager, kube-scheduler,
# kube-proxy, kubelet, kubeadm and kubectl. The first call downloads them from conda-forge, which needs micromamba.
#
#   kubernetes-programs.sh VERSION     for example 1.34.3
#   EVENKEEL_LAB_CACHE=FOLDER          in place of ${XDG_CACHE_HOME:-~/.cache}/evenkeel
#   EVENKEEL_LAB_PROGRAMS=FOLDER       takes the programs from FOLDER/VERSION, if that exists
set -euo pipefail

log() { printf 'kubernetes-programs: %s\n' "$*" >&2; }
fail() { log "$*"; exit 1; }

[[ $# = 1 && $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || fail "usage: kubernetes-programs.sh VERSION, for example 1.34.3"
version=$1
if [ -n "${EVENKEEL_LAB_PROGRAMS:-}" ] && [ -d "$EVENKEEL_LAB_PROGRAMS/$version" ]; then
    exec readlink -f "$EVENKEEL_LAB_PROGRAMS/$version"
fi
cache=${EVENKEEL_LAB_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/evenkeel}/conda
prefix=$cache/$version

download() {
    command -v micromamba >/dev/null ||
        fail "micromamba is missing; it downloads Kubernetes $version from conda-forge: https://mamba.readthedocs.io"
    log "downloading Kubernetes $version from conda-forge"
    rm -rf "$prefix"
    micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge \
        "kubernetes-server==$version" "kubernetes-node==$version" "kubernetes-client==$version" >"$prefix.log" 2>&1 ||
        fail "micromamba cannot install Kubernetes $version: see $prefix.log"
    touch "$prefix/complete"
}

# The lock lets several labs start at once. The file `complete` marks a download that was not interrupted.
mkdir -p "$cache"
exec 9>"$prefix.lock"
flock 9
[ -e "$prefix/complete" ] || download
echo "$prefix/bin"
