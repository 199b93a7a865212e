#!/usr/bin/env bash
# Installs, uses, upgrades and removes the packages of dist/ on minimal systems. Needs root.
#
# Each system is a chroot in memory (2 GB in total), where a non-root user runs the demo and reads its report.
#    debian12, debian13   Minimal Debian from this machine's mirror. They also cover Ubuntu 24.04, whose versions of
#                         dpkg and glibc lie between theirs.
#    redhat9, redhat10    Only the glibc of AlmaLinux 9 (2.34) or Rocky Linux 10 (2.39, as in Ubuntu 24.04), and a
#                         matching libgcc. This machine's rpm installs into them, with a stub for the base packages.
#                         The shell and sshd come from conda-forge, and useradd comes from debian12.
#    image                The files of the container image, plus the shell and sshd that the demo needs.
# The last three systems need micromamba to download from conda-forge. Without it they are skipped.
set -Eeuo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# Run this script again in new mount and PID namespaces, so that no process, mount or file outlives it.
if [ $$ != 1 ]; then
    "$here/../../scripts/debian-packages.sh" mmdebstrap util-linux:unshare rpm:rpmbuild jq
    work=$(mktemp -d)
    trap 'kill -KILL %1 2>/dev/null || true; rmdir "$work"' EXIT
    unshare --mount --pid --mount-proc --fork --kill-child "$0" "$work" &
    wait "$!"
    exit
fi

work=$1
mount -t tmpfs -o mode=0755 packages "$work"
dist=$here/../../dist
deb=$(ls "$dist"/evenkeel_*.deb)
rpm=$(ls "$dist"/evenkeel-*.rpm)
log() { printf 'packages: %5s s  %s\n' "$SECONDS" "$*"; }
fail() { log "$*" >&2; exit 1; }
trap 'fail "stopped in line $LINENO: $BASH_COMMAND"' ERR

# Runs a command, and shows its output only if it fails.
quietly() { "$@" >"$work/log" 2>&1 || fail "$*: $(tail -n 3 "$work/log")"; }

inside() {
    chroot "$work/$1" /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/tmp LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
        "${@:2}"
}

# expect_output SYSTEM TEXT COMMAND…: fails unless the command succeeds in the system and prints the text.
expect_output() {
    local output
    output=$(inside "$1" "${@:3}" 2>&1) || fail "$1: ${*:3}: $output"
    grep -qF -- "$2" <<<"$output" || fail "$1: ${*:3} does not print '$2': $output"
}

debian() {
    local mirror
    # shellcheck disable=SC2016 # apt-get expands $(REPO_URI).
    read -r mirror < <(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 'Component: main')
    quietly mmdebstrap --variant=minbase --include=man-db,systemd,bash-completion,openssh-server "$1" "$root" "$mirror"
}

# Installs conda-forge packages into a folder that becomes the /usr of a system.
conda_install() {
    quietly env HOME="$work" micromamba create --yes --root-prefix "$work/mamba" --prefix "$1" --relocate-prefix /usr \
        --channel conda-forge "${@:2}"
}

# Installs the programs that the demo needs besides Evenkeel.
add_programs() {
    [ -e "$work/programs" ] || conda_install "$work/programs" bash coreutils openssh
    cp --archive --link --no-clobber "$work/programs/." "$root/usr"
    install -d "$root/usr/sbin"
    ln -s ../bin/sshd "$root/usr/sbin/"
}

redhat() {
    local base=$work/base-$1
    conda_install "$base" "sysroot_linux-64=$1" "libgcc-ng=$2"
    install -d "$root"/{etc,lib64,usr/bin,var/tmp}
    install -d -m 1777 "$root/tmp"
    ln -s usr/bin usr/sbin usr/lib "$root/"
    cp "$base"/*/sysroot/lib64/*.so.* "$base/lib/libgcc_s.so.1" "$root/lib64/"
    cp "$base"/*/sysroot/usr/bin/getent "$root/usr/bin/"
    add_programs
    ln -s bash "$root/usr/bin/sh"
    # The useradd of Debian 12 works with this glibc.
    cp "$work/debian12/usr/sbin/useradd" "$root/usr/sbin/"
    inside debian12 ldd /usr/sbin/useradd | sed -n "s|.*=> \([^ ]*\).*|$work/debian12\1|p" |
        xargs cp --no-clobber --target-directory "$root/lib64"
    echo 'root:x:0:0::/root:/bin/sh' >"$root/etc/passwd"
    echo 'root:x:0:' >"$root/etc/group"
    install -m 0 /dev/null "$root/etc/shadow"
    install_base_stub "$1"
}

# Installs an empty package that provides the dependencies which a real system would have.
install_base_stub() {
    printf '%s\n' 'Name: base' "Version: $1" 'Release: 1' 'Summary: Stands for the base packages' 'License: none' \
        "Provides: /bin/sh, glibc = $1, libgcc, shadow-utils" %description %files >"$work/base.spec"
    quietly rpmbuild -bb --define "_topdir $work/rpm" --define "_rpmdir $work" --define '_build_name_fmt base.rpm' "$work/base.spec"
    quietly rpm --root "$root" --install "$work/base.rpm"
}

image() {
    local blobs=$work/oci/blobs/sha256 manifest layer
    install -d "$root" "$work/oci"
    tar --extract --file "$(ls "$dist"/evenkeel-*.oci.tar)" --directory "$work/oci"
    manifest=$(jq -r '.manifests[0].digest' "$work/oci/index.json")
    layer=$(jq -r '.layers[0].digest' "$blobs/${manifest#*:}")
    tar --extract --file "$blobs/${layer#*:}" --directory "$root"
    quietly chroot "$root" /usr/bin/evenkeel --version
    expect_notices image
    [ -s "$root/usr/share/doc/openssh-client/copyright" ] || fail "image: ssh has no notice"
    quietly chroot --userspec=10001 "$root" /bin/sh -c 'echo off | grep -q off'
    # The added programs need parts of glibc that the image does not have.
    cp --no-clobber "$work"/debian12/usr/lib/*-linux-gnu/lib{dl,pthread,resolv,rt,util}.so.? "$root"/lib/*-linux-gnu/
    add_programs
}

create_system() {
    local root=$work/$1
    case $1 in
    debian12) debian bookworm ;;
    debian13) debian trixie ;;
    redhat9) redhat 2.34 11 ;;
    redhat10) redhat 2.39 14 ;;
    image) image ;;
    esac
    install -d "$root"/{proc,dev}
    mount --bind /proc "$root/proc"
    mount --bind /dev "$root/dev"
}

# Installs the package. A second call reinstalls it, which runs the same scripts as an upgrade.
add_package() {
    case $1 in
    debian*)
        cp "$deb" "$work/$1/evenkeel.deb"
        quietly inside "$1" dpkg --install /evenkeel.deb
        ;;
    redhat*)
        quietly rpm --root "$work/$1" --upgrade --replacepkgs "$rpm"
        # rpm exits with 0 even if a scriptlet fails.
        ! grep -q 'scriptlet failed' "$work/log" || fail "$1: $(<"$work/log")"
        ;;
    esac
}

remove_package() {
    case $1 in
    debian*) quietly inside "$1" dpkg --purge evenkeel ;;
    redhat*) quietly rpm --root "$work/$1" --erase evenkeel ;;
    esac
}

expect_notices() {
    local file
    for file in NOTICES.txt evenkeel.spdx.json; do
        cmp "$dist/$file" "$work/$1/usr/share/doc/evenkeel/$file" || fail "$1: $file is not that of the program"
    done
}

test_install() {
    add_package "$1"
    expect_output "$1" "$("$dist/evenkeel" --version)" chroot --userspec=evenkeel / evenkeel --version
    expect_output "$1" 'USAGE: evenkeel plan' kubectl-evenkeel plan --help
    expect_output "$1" playbook kubectl_complete-evenkeel pl
    if [[ $1 = debian* ]]; then
        expect_output "$1" 'Plan a Kubernetes upgrade' man -P cat evenkeel-plan-upgrade
        quietly inside "$1" systemd-analyze verify /usr/lib/systemd/system/evenkeel-{agent,maintain,watch}.service
    fi
    [ ! -e "$work/$1/var/lib/evenkeel" ] || fail "$1: the package has taken the folder of the playbooks"
    [ -e "$work/$1/usr/share/evenkeel/playbooks/library/files.sh" ] || fail "$1: the playbooks lack their library"
    expect_notices "$1"
    # Create the user for the demo. The image already has a user with this ID.
    quietly inside "$1" useradd --uid 10001 somebody
    log "$1: installed, and what it brings along is in order"
}

test_demo() {
    local as_user=(chroot --userspec=10001 /) next
    inside "$1" "${as_user[@]}" evenkeel demo --state-dir /tmp/demo >"$work/$1.log" 2>&1 || fail "$1: $(tail -n 3 "$work/$1.log")"
    next=$(sed -n "s/^The run.s records were kept. To view the report, run: //p" "$work/$1.log")
    # shellcheck disable=SC2086 # It is a command line.
    expect_output "$1" '12 of 12 nodes done' "${as_user[@]}" $next
    log "$1: the demo has run, and its report can be read"
}

# Tests the upgrade from earlier packages, in which /var/lib/evenkeel was the home of the service account.
test_home_migration() {
    local old=/var/lib/evenkeel new=/var/lib/evenkeel-service
    quietly inside "$1" sh -ec "usermod --home $old evenkeel; mkdir -p $old/.local/state; echo kept >$old/.local/state/record
        chown -R evenkeel: $old; mkdir $old/packages"
    add_package "$1"
    expect_output "$1" ":$new:" getent passwd evenkeel
    expect_output "$1" kept chroot --userspec=evenkeel / cat "$new/.local/state/record"
    expect_output "$1" kept chroot --userspec=evenkeel / cat "$old/.local/state/record"
    expect_output "$1" 'root 750' stat --format '%U %a' "$old"
    expect_output "$1" directory stat --format %F "$old/packages"
    log "$1: the records of an earlier package have moved, and $old belongs to root"
}

test_upgrade_and_removal() {
    local root=$work/$1 settings=$work/$1/etc/evenkeel/evenkeel.yaml left
    echo 'cluster: shop' >"$settings"
    add_package "$1"
    [ -e "$settings" ] || fail "$1: an upgrade has lost the settings"
    remove_package "$1"
    left=$(find "$root/usr" -name '*evenkeel*')
    [ -z "$left" ] || fail "$1: left behind: $left"
    [ -e "$settings" ] || fail "$1: the settings of the site are gone"
    log "$1: upgraded and removed; only the site's own settings and records are left"
}

packaged=(debian12 debian13)
systems=("${packaged[@]}")
if command -v micromamba >/dev/null; then
    packaged+=(redhat9 redhat10)
    systems=("${packaged[@]}" image)
else
    log "skipped redhat9, redhat10 and image: there is no micromamba"
fi

for system in "${systems[@]}"; do create_system "$system"; done
for system in "${packaged[@]}"; do test_install "$system"; done
# The demos mostly wait, so they run in parallel.
for system in "${systems[@]}"; do test_demo "$system" & done
for system in "${systems[@]}"; do wait -n || exit 1; done
test_home_migration debian12
for system in "${packaged[@]}"; do test_upgrade_and_removal "$system"; done
