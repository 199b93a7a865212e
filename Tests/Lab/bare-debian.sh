#!/usr/bin/env bash
# Runs `make demo` and `make test` as a user with sudo in a new minimal Debian 12, and then `make test` as root. Needs root.
#
# The system has only what docs/install.md asks for. Swift and the clones of the Swift libraries come from this machine.
set -euo pipefail

project=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# docs/install.md names the first three, and swiftly names the others for Debian 12.
packages='git make curl binutils gcc libcurl4-openssl-dev libedit-dev libicu-dev libncurses-dev libpython3-dev libsqlite3-dev
    libstdc++-12-dev libxml2-dev pkg-config tzdata uuid-dev'

# Run this script again in new mount and PID namespaces, so that no process or mount outlives it.
if [ $$ != 1 ]; then
    # The system takes 3 GB, which may be too much for a /tmp in memory.
    root=$(mktemp -d /var/tmp/evenkeel-bare-debian.XXXXXX)
    trap 'kill -KILL %1 2>/dev/null || true; wait; rm -rf --one-file-system "$root"' EXIT
    unshare --mount --pid --mount-proc --fork --kill-child "$0" "$root" &
    wait $!
    exit
fi
root=$1
chmod 755 "$root"

# shellcheck disable=SC2016 # apt-get expands $(REPO_URI).
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p)
[ -n "$mirror" ] || { echo 'apt knows no Debian mirror: run apt-get update' >&2; exit 1; }
mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io --include="sudo $packages" bookworm "$root" "$mirror"
# The system has no init, so its packages must start no service.
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
# Debian's installer writes these files, and mmdebstrap does not.
printf '127.0.0.1 localhost %s\n::1 localhost\n' "$(uname -n)" >"$root/etc/hosts"
tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"

chroot "$root" useradd --create-home --shell /bin/bash tester
echo 'tester ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/tester"
copy=/home/tester/evenkeel
mkdir -p "$root$copy" "$root/opt/swift/usr" "$root/opt/libraries" "$root/old-root"
git -C "$project" ls-files -z --cached --others --exclude-standard |
    tar -C "$project" --create --null --ignore-failed-read --files-from - | tar -C "$root$copy" --extract
chroot "$root" chown -R tester: "$copy"

git config --file "$root/etc/gitconfig" safe.directory '*'
for clone in "$project"/.build/repositories/*; do
    cp -r "$clone" "$root/opt/libraries"
    git config --file "$root/etc/gitconfig" "url./opt/libraries/${clone##*/}.insteadOf" "$(git -C "$clone" config remote.origin.url)"
done

resources=$(swiftc -print-target-info | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')
# A process in a chroot may make no user namespace, so the new system becomes the real root.
mount --bind "$root" "$root"
mount --bind -o ro "$resources/../.." "$root/opt/swift/usr"
for folder in proc sys dev; do mount --rbind "/$folder" "$root/$folder"; done
cd "$root"
pivot_root . old-root
hash -r
umount --lazy /old-root
cd "$copy"

# run_make USER TARGET: the times are those of the build and of all programs that it runs.
run_make() {
    local path=/opt/swift/usr/bin:/usr/local/bin:/usr/bin:/bin
    [ "$1" != root ] || path+=:/usr/local/sbin:/usr/sbin:/sbin
    echo "bare-debian: make $2 as $1"
    time env --ignore-environment LANG=C.UTF-8 HOME="$(getent passwd "$1" | cut -d: -f6)" USER="$1" PATH="$path" \
        setpriv --reuid "$1" --regid "$1" --init-groups make "$2"
}
run_make tester demo
run_make tester test
run_make root test
