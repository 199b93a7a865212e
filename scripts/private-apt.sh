# Runs apt with the sources of Debian bookworm, without changing /etc/apt or /var/lib/apt.
# The script that sources this file defines the temporary folder $work and the function `fail`.
# shellcheck shell=bash disable=SC2154 # The script that sources this file sets the variables.

private_apt() {
    local command=$1
    shift
    "apt-$command" -q -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=/dev/null \
        -o Dir::State::Lists="$work/lists" -o Dir::Cache="$work/apt-cache" -o APT::Sandbox::User= \
        -o Acquire::Languages=none -o Acquire::Retries=3 "$@"
}

# Downloads the package lists from the mirror that this machine uses. apt checks their signatures.
set_up_private_apt() {
    local mirror='' kind tool
    for tool in apt-get dpkg-deb dpkg-source; do
        command -v "$tool" >/dev/null || fail "$tool is missing: run scripts/debian-packages.sh apt dpkg dpkg-dev"
    done
    [ -r /usr/share/keyrings/debian-archive-keyring.gpg ] ||
        fail "Debian's archive keys are missing: run scripts/debian-packages.sh debian-archive-keyring"
    # `read` fails if apt has no Debian source. The next command reports that.
    # shellcheck disable=SC2016 # apt-get expands $(REPO_URI).
    read -r mirror < <(apt-get indextargets --format '$(REPO_URI)' \
        'Created-By: Packages' 'Origin: Debian' 'Label: Debian' 'Component: main') || true
    [ -n "$mirror" ] || fail "apt on this machine has no Debian archive: run apt-get update"
    mkdir -p "$work"/{lists,apt-cache/archives}/partial
    for kind in deb deb-src; do
        echo "$kind [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror bookworm main"
    done >"$work/sources.list"
    private_apt get update >"$work/apt.log" 2>&1 || fail "apt-get update failed: see $work/apt.log"
}
