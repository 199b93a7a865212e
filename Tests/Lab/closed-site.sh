#!/usr/bin/env bash
# Tests how a vendor maintains a customer's cluster that accepts no incoming connections. The vendor sends signed
# orders: first through a Git branch, then through a folder, with a file to upload to each node. The lab of
# control-plane.sh is the customer's site:
#
#   control-plane.sh run --nodes 4 -- closed-site.sh EVENKEEL
set -Eeuo pipefail

lab=$EVENKEEL_LAB
program=$1
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/parts/common.sh"

site_address=10.68.0.1
vendor_address=10.68.0.2
work=$lab/closed
mkdir -p "$work"/{site,vendor}

at_vendor() { (cd "$work/vendor" && nsenter --net="/proc/$vendor/ns/net" "$@"); }
at_site() { (cd "$work/site" && "$@"); }

has_own_network() { [ "$(readlink "/proc/$1/ns/net")" != "$(readlink /proc/self/ns/net)" ]; }

# Creates the vendor's machine as a network namespace. A firewall allows only connections from the site to the vendor.
connect_vendor() {
    start_server vendor unshare --net sleep infinity
    vendor=${servers[vendor]}
    wait_until 10 "the vendor's network" has_own_network "$vendor"
    ip link add vendor type veth peer name site netns "$vendor"
    ip address add "$site_address/30" dev vendor
    ip link set vendor up
    at_vendor ip link set lo up
    at_vendor ip address add "$vendor_address/30" dev site
    at_vendor ip link set site up
    iptables -A INPUT -i vendor -p tcp --syn -j DROP
    start_server vendor-sshd nsenter --net="/proc/$vendor/ns/net" /usr/sbin/sshd -D -e -f /dev/null -h "$lab/ssh_host_key" \
        -o "ListenAddress=$vendor_address" -o "AuthorizedKeysFile=$lab/id_ed25519.pub" -o StrictModes=no -o UseDNS=no \
        -o PidFile=none -o PermitRootLogin=prohibit-password -o "SetEnv=HOME=$work/vendor"
    printf '%s %s\n' "$vendor_address" "$(cut -d' ' -f1,2 "$lab/ssh_host_key.pub")" >"$work/site/vendor_hosts"
    export GIT_SSH_COMMAND="ssh -F /dev/null -i $lab/id_ed25519 -o UserKnownHostsFile=$work/site/vendor_hosts"
    # shellcheck disable=SC2086 # The variable is a command with its arguments.
    wait_until 10 "the vendor's SSH" $GIT_SSH_COMMAND "$(id -un)@$vendor_address" true
    ! at_vendor timeout 3 bash -c "</dev/tcp/$site_address/$(cat "$lab/ssh_port")" 2>/dev/null ||
        fail "the vendor can connect to the site"
}

# Writes the site's settings, with a maintenance window that opens in one to two minutes.
write_site() {
    opens=$((($(date +%s) / 60 + 2) * 60))
    cat >"$work/site/evenkeel.yaml" <<END
cluster: customer-a
kubernetes: {kubeconfig: $lab/kubeconfig-admin}
ssh: {user: $(id -un), port: $(cat "$lab/ssh_port"), identity: $lab/id_ed25519, knownHosts: $lab/known_hosts, become: none, config: none}
orders: {site: customer-a, from: "$1", reports: "$2", signers: signers, approvals: 2, every: 1s}
windows: ["$(date -u -d "@$opens" '+%a %H:%M')-$(date -u -d "@$((opens + 3600))" '+%H:%M') UTC"]
END
}

create_signers() {
    local name
    for name in kim lee; do
        ssh-keygen -q -t ed25519 -N '' -C "$name" -f "$work/vendor/$name"
        printf '%s namespaces="order@evenkeel" %s\n' "$name" "$(cut -d' ' -f1,2 "$work/vendor/$name.pub")"
    done >"$work/site/signers"
}

# make_order NAME REPORTS [UPLOAD]: the vendor plans from a snapshot of the site, then creates and signs an order.
make_order() {
    cat >"$work/vendor/$1.yaml" <<END
name: $1
steps:
- {name: $1, ${3:-}run: 'echo "\$NODE" >>"$work/site/$1"'}
END
    at_site "$program" snapshot --file "$work/vendor/site.json.gz"
    at_vendor "$program" plan maintenance --playbook "$1.yaml" --snapshot site.json.gz --save "$1.json" >/dev/null
    at_vendor "$program" order make "$1.json" --reports "$2/customer-a" --file "$1.order"
    at_vendor "$program" order sign "$1.order" --key kim
    at_vendor "$program" order sign "$1.order" --key lee
}

git_as_kim() { at_vendor git -C orders -c user.name=kim -c user.email=kim@vendor.example "$@"; }

# Pushes the order to a feature branch, checks that the agent ignores it there, and then merges it.
merge_order() {
    at_vendor git clone --quiet box.git orders 2>/dev/null
    git_as_kim checkout --quiet -b orders
    git_as_kim commit --quiet --allow-empty -m "orders for customer-a"
    git_as_kim checkout --quiet -b patch
    at_vendor cp patch.order orders/
    git_as_kim add patch.order
    git_as_kim commit --quiet -m "patch customer-a"
    git_as_kim push --quiet origin orders patch
    at_site "$program" agent --once --state-dir state
    [ ! -e "$work/site/patch" ] || fail "an order was carried out before its merge"
    git_as_kim checkout --quiet orders
    git_as_kim merge --quiet --no-ff -m "approve the patch of customer-a" patch
    git_as_kim push --quiet origin orders
}

# expect_done NAME REPORTS: checks that the step ran once on each node, and that the vendor's reports show this.
expect_done() {
    [ "$(sort "$work/site/$1" | tr '\n' ' ')" = "node-1 node-2 node-3 node-4 " ] || fail "$1: $(cat "$work/site/$1")"
    at_vendor "$program" sites "$2" | tee "$work/vendor/sites.txt"
    grep -q 'finished, 4 of 4 nodes' "$work/vendor/sites.txt" || fail "$1: the vendor does not see it"
}

connect_vendor
create_signers
at_vendor git init --quiet --bare box.git
write_site "ssh://$(id -un)@$vendor_address$work/vendor/box.git" reports
at_site "$program" agent --once --state-dir state
at_vendor git clone --quiet -b reports box.git reports
log "the site reports to the vendor's Git server"
make_order patch reports
merge_order
log "the order is merged; the site's window opens in $((opens - $(date +%s))) s"
at_site "$program" agent --once --state-dir state
[ "$(stat --format %Y "$work/site/patch")" -ge "$opens" ] || fail "the site's window was not waited for"
at_vendor git -C reports pull --quiet
expect_done patch reports

ip link set vendor down
log "no connection at all: orders and reports travel in folders"
mkdir "$work/site/stick"
write_site stick stick-reports
sed -i '/^windows/d' "$work/site/evenkeel.yaml"
at_site "$program" agent --once --state-dir state
cp -r "$work/site/stick-reports" "$work/vendor/carried"
echo packages >"$work/vendor/packages"
make_order second carried "upload: {file: packages, to: '$work/site/\${NODE}.packages'}, "
at_vendor "$program" bundle second.order --file second.bundle
mv "$work/vendor/second.bundle" "$work/site/stick/"
rm "$work/vendor/packages"
at_site "$program" agent --once --state-dir state
cp -r "$work/site/stick-reports/." "$work/vendor/carried/"
expect_done second carried
[ "$(cat "$work"/site/node-?.packages | grep --count '^packages$')" = 4 ] || fail "a node lacks its packages"
