#!/bin/bash
# Tries the checks of a new containerd with the real 1.6, 1.7 and 2. The checks reach only a registry on loopback.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
cache=${EVENKEEL_LAB_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/evenkeel}/containerd
for suite in bookworm trixie sid; do
  [ ! -x "$cache/$suite/usr/bin/containerd" ] || continue
  "$here/debian-download.sh" $suite "$cache/$suite" containerd
  dpkg-deb --extract "$cache/$suite"/containerd_*.deb "$cache/$suite"
done
code=0

# expect WHAT OLD NEW CODES SETTINGS
expect() {
  local report found
  # shellcheck disable=SC2016  # The inner shell expands its arguments.
  report=$(PATH=$cache/$2/usr/bin:$PATH unshare --net --mount --pid --fork --mount-proc sh -ec 'mount -t tmpfs tmpfs /run
    cat >/run/config.toml
    ip link set lo up
    python3 -B "$0/../../Tests/Lab/parts/pause_registry.py" >/dev/null 2>&1
    for name in preflight files services runtimes; do . "$0/$name.sh"; done
    containerd_settings_file() { echo /run/config.toml; }
    make_work_folder; check_containerd_settings "$1"' "$here/../../playbooks/library" "$cache/$3/usr/bin/containerd" <<<"$5")
  found=$(cut -f 3 <<<"$report" | xargs)
  if [[ $found == "$4" && $report != *hunter2* ]]; then echo "right: $1"; else echo "WRONG: $1: $report" && code=1; fi
}

defaults() { "$cache/$1/usr/bin/containerd" config default | sed 's/SystemdCgroup = false/SystemdCgroup = true/'; }
cri='plugins."io.containerd.grpc.v1.cri"'
pinned="version = 2
[$cri]
sandbox_image = 'registry.test/pause:3.10'"
mirror="[$cri.registry.mirrors.'docker.io']
endpoint = ['https://registry.test', 'https://other.test']"

expect 'the defaults of 1.6, in 1.7' bookworm trixie '' "$(defaults bookworm)"
expect 'the defaults of 1.6, in 2' trixie sid '' "$(defaults bookworm)"
expect 'the defaults of 1.7, in 2' trixie sid '' "$(defaults trixie)"
expect 'the defaults of 2' sid sid '' "$(defaults sid)"
expect 'settings that 2 takes over' trixie sid '' "$pinned
max_container_log_line_size = -1
enable_unprivileged_ports = true
stream_server_port = '10010'
cni.bin_dir = '/srv/cni'
containerd = {snapshotter = 'stargz', discard_unpacked_layers = true, runtimes.runc.runtime_type = 'io.containerd.runc.v2'}
$mirror
[$cri.registry.configs.'registry.test'.auth]
password = 'hunter2'
[proxy_plugins.stargz]
type = 'snapshot'
address = '/run/stargz.sock'"
expect 'a snapshotter, which 2 takes over only beside a runtime' trixie sid containerd/lost/cri.containerd.snapshotter "$pinned
containerd.snapshotter = 'native'"
expect 'the CA of a registry' trixie sid containerd/lost/cri.registry.configs.registry.test.tls.ca_file "$pinned
[$cri.registry.configs.'registry.test'.tls]
ca_file = '/etc/ca.crt'"
expect 'a registry that is not verified' trixie sid containerd/lost/cri.registry.configs.own.tls.insecure_skip_verify "$pinned
[$cri.registry.configs.own.tls]
insecure_skip_verify = true"
expect 'the default pause image of 1.7' bookworm trixie containerd/pause-image 'version = 2'
expect 'the default pause image of 2' trixie sid containerd/pause-image 'version = 2'
expect 'the default pause image of 2, in a mirror of the older form' trixie sid '' "version = 2
[$cri.registry.mirrors.'registry.k8s.io']
endpoint = ['http://127.0.0.1:5000']"
expect 'mirrors beside config_path' trixie sid containerd/start "$pinned
[$cri.registry]
config_path = '/etc/containerd/certs.d'
$mirror"
exit $code
