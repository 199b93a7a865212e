# shellcheck shell=sh disable=SC2154  # Evenkeel sets the variables in capitals, and services.sh sets $hosts.
# evenkeel include=files.sh,services.sh,own-servers.sh,pod-environment.sh
# Makes network tests on a machine or in a pod's network, with the programs that the machine has.

# processes_of_pod UID: a pod's UID is in the path of its control group. The systemd driver writes `_` for each `-`.
processes_of_pod() { grep -ls "pod$(echo "$1" | tr - .)" /proc/[0-9]*/cgroup | cut -d / -f 3; }

# is_node ID...: true if the machine runs one of these pods or containers, or is this node of a Swarm.
is_node() {
  for id; do [ -z "$(processes_of_pod "$id")" ] || return 0; done
  { docker ps --no-trunc && docker info --format '{{.Swarm.NodeID}}'; } 2>/dev/null | grep -qwF "$(printf '%s\n' "$@")"
}

# Prints the program that makes the tests. curl can only open TCP connections.
network_program() {
  if perl -e 'use Socket ":addrinfo"; use warnings' 2>/dev/null; then echo perl; return; fi
  for python in python3 /usr/libexec/platform-python; do
    if "$python" -c 'import socket, typing; f""' 2>/dev/null; then echo "$python"; return; fi
  done
  command -v curl >/dev/null && echo curl
}

# run_tests [POD-UID]: reads lines of NUMBER,KIND,HOST,PORT,NAME from $TESTS, and prints `NUMBER RESULT DETAIL` for each.
run_tests() {
  enter='' settings=/etc/resolv.conf
  if [ $# = 1 ] && ! enter_pod "$1"; then echo "$TESTS" | sed 's/,.*/ untestable/'; return; fi
  servers=$(awk '$1 == "nameserver" && ++count <= 3 { printf "%s%s", (count > 1 ? "+" : ""), $2 }' "$settings" 2>/dev/null)
  domain=$(tr ' ' '\n' 2>/dev/null <"$settings" | grep -m 1 '^svc\.')
  arguments=
  while IFS=, read -r number kind host port name; do
    case $kind in
    name) test_name "$number" "$name" & ;;
    hostsFile) test_hosts_file "$number" & ;;
    image) test_image "$number" "$name" & ;;
    kubeconfig) test_kubeconfig "$number" "$name" & ;;
    ownServer) test_own_server "$number" "$name" "$host" & ;;
    podEnvironment) test_pod_environment "$number" "$name" "$1" & ;;
    arrival) test_arrival "$number" "$port" "$name" & ;;
    dns | dnsOverTCP | resolver)
      # A pod always asks the server that the kubelet has given it.
      if [ -n "$enter" ] || [ -z "$host" ]; then host=${servers:-127.0.0.1} name=; fi
      name=${name:-kubernetes.default.${domain:-svc.cluster.local}}
      echo "$number detail ${host%%+*} $name"
      arguments="$arguments $number,$kind,$host,,$name"
      ;;
    *) arguments="$arguments $number,$kind,$host,$port," ;;
    esac
  done <<LINES
$TESTS
LINES
  # shellcheck disable=SC2086  # Each test is one argument.
  [ -z "$arguments" ] || run_program $arguments | if [ -n "$enter" ]; then mark_translations; else cat; fi
  wait
}

# Adds `translated` or `untranslated` to the result of each connection that conntrack knows. A server can accept the
# handshake of any address, and still serve only those of the nodes. Other clients use the same source ports, so a flow
# is found by both addresses and both ports. /proc writes an IPv6 address with all its zeros.
mark_translations() {
  results=$(cat)
  { tracked_connections | grep ' sport=6[1-4][0-9][0-9][0-9] '; echo "$TESTS" | sed 's/^/test,/'; echo "$results"; } | awk '
    function short(address) { address = ":" tolower(address); gsub(/:0*/, ":", address); gsub(/:+/, ":", address); return address }
    /src=/ {
      count = 0
      for (i = 1; i <= NF; i++) if (sub(/^(src|dst|sport|dport)=/, "", $i)) value[++count] = $i
      mark[short(value[1]), value[3], short(value[2]) " " value[4]] = value[1] == value[6] ? "untranslated" : "translated"
      next
    }
    /^test,/ { split($0, test, ","); destination[test[2]] = short(test[4]) " " test[5]; next }
    { print $0, mark[short($4), $3, destination[$1]] }'
}

# enter_pod UID: sets $enter and $settings. CRI-O's monitor is in the pod's control group too, but in the machine's network.
enter_pod() {
  for process in $(processes_of_pod "$1"); do
    [ "$(readlink "/proc/$process/ns/net")" != "$(readlink /proc/self/ns/net)" ] || continue
    enter="nsenter --net=/proc/$process/ns/net" settings=/proc/$process/root/etc/resolv.conf
    [ -r "$settings" ] && $enter true && return
  done 2>/dev/null
  return 1
}

# The program comes on the standard input, so that no file is written.
run_program() {
  program=$(network_program)
  case $program in
  perl) printf '%s\n' "$PERL_PROGRAM" | $enter perl - "$TIMEOUT" "$@" ;;
  *python*) printf '%s\n' "$PYTHON_PROGRAM" | $enter "$program" - "$TIMEOUT" "$@" ;;
  *) for test; do test_with_curl "$test" & done ;;
  esac
}

# A client of FTP sends nothing before the server's greeting, and even the smallest build of curl has that protocol.
test_with_curl() {
  IFS=, read -r number kind host port _ <<LINE
$1
LINE
  if [ "$program:$kind" != curl:tcp ]; then echo "$number untestable"; return; fi
  case $host in *:*) host="[$host]" ;; esac
  first=$((61000 + $(od -An -N2 -tu2 /dev/urandom) % 3980))
  case $($enter curl --disable --verbose --globoff --noproxy '*' --local-port "$first-$((first + 19))" \
    --max-time "$TIMEOUT" "ftp://$host:$port/" 2>&1) in
  *'Connected to'* | *'Established connection'*) echo "$number open" ;;
  *'Connection refused'*) echo "$number refused" ;;
  *) echo "$number lost" ;;
  esac
}

test_name() {
  timeout $((TIMEOUT * TIMEOUT)) getent ahosts "$2" >/dev/null
  case $? in 0) echo "$1 open" ;; 127) echo "$1 untestable" ;; *) echo "$1 lost" ;; esac
}

# /etc/hosts may give a name another address than DNS does. It must not lead from a host that answers to one that does not.
test_hosts_file() {
  awk '$1 ~ /^[0-9]/ && $1 !~ /^(127|0)\./ && $2 ~ /\./ { print $1, $2 }' /etc/hosts | tail -n 8 | {
    while read -r address name; do
      {
        other=$(timeout "$TIMEOUT" getent -s dns ahostsv4 "$name" | awk 'NR == 1 { print $1 }')
        [ "${other:-$address}" = "$address" ] || run_program "own,packet,$address,," "other,packet,$other,," | sort | paste -s -
      } </dev/null &
    done
    wait
  } | awk -v number="$1" '/^other open.*own untestable/ { lost = 1 } /^other untestable.*own untestable/ { unknown = 1 }
    END { print number, lost ? "lost" : unknown ? "untestable" : "open" }'
}

# Prints the table of conntrack. Newer kernels of Ubuntu lack the file.
tracked_connections() {
  cat /proc/net/nf_conntrack 2>/dev/null || { conntrack -L -f ipv4 && { conntrack -L -f ipv6 || :; }; } 2>/dev/null
}

has_conntrack() { [ -r /proc/net/nf_conntrack ] || conntrack -C >/dev/null 2>&1; }

# test_arrival NUMBER PORT SOURCE-PORT: the kernel enters a flow in its table only after the firewall has let it pass.
# The reply of a flow goes to another address than its source if the machine has masqueraded it.
test_arrival() {
  if ! has_conntrack; then echo "$1 untestable"; return; fi
  tracked_connections | grep "udp .* sport=$3 dport=$2 " | awk -v number="$1" '
    NR == 1 { for (i = 1; i <= NF; i++) if (sub(/^(src|dst)=/, "", $i)) address[++count] = $i }
    END { print number, !NR ? "lost" : address[1] == address[4] ? "open untranslated" : "open translated" }'
}

# Sets $tool to the program that asks the container runtime of a Kubernetes node. k3s and RKE2 have their own crictl.
find_node_image_tool() {
  if [ -x /var/lib/rancher/rke2/bin/crictl ]; then
    tool=/var/lib/rancher/rke2/bin/crictl
    export CRI_CONFIG_FILE=/var/lib/rancher/rke2/agent/etc/crictl.yaml
  else
    for tool in crictl 'k3s crictl' ctr docker ''; do ! command -v "${tool% *}" >/dev/null || break; done
  fi
}

# Sets $tool on a machine that can also be a Docker host. Each kubelet makes /var/lib/kubelet for its device plugins,
# also if it keeps its data in another folder.
find_image_tool() {
  if [ ! -d /var/lib/kubelet ] && command -v docker >/dev/null; then tool=docker; else find_node_image_tool; fi
}

# Prints the machine's images as REGISTRY/REPOSITORY@DIGEST. A pull by digest cannot change what a tag means.
images_by_digest() {
  find_image_tool
  # shellcheck disable=SC2086  # The tool can have two words.
  case $tool in
  *crictl) timeout 5 $tool images --output json ;;
  ctr) timeout 5 ctr --namespace k8s.io images list --quiet ;;
  docker) timeout 5 docker images --digests --format '{{.Repository}}@{{.Digest}}' ;;
  esac 2>/dev/null | grep -Eo '[A-Za-z0-9./:_-]+@sha256:[0-9a-f]{64}' | sed -E '/^([^\/]*[.:][^\/]*|localhost)\//!s,^,docker.io/,'
}

# test_image NUMBER IMAGE: a machine without that image pulls one of its own from the same registry, so it gets no layer.
test_image() {
  find_image_tool
  present=$(images_by_digest)
  image=$({ echo "$present" | grep -xF "$2"; echo "$present" | grep "^${2%%/*}/"; } | head -n 1)
  if [ -z "$image" ]; then echo "$1 untestable"; return; fi
  if pull_image $((TIMEOUT * TIMEOUT * 4)) "$image" >/dev/null 2>&1; then echo "$1 open"; else echo "$1 lost"; fi
}

# pull_image SECONDS IMAGE: ctr does not ask the running containerd, so it needs that program's mirrors and proxy.
pull_image() (
  # shellcheck disable=SC2034  # as_runtime reads it.
  runtime_process=$(unit_property containerd MainPID)
  # shellcheck disable=SC2086  # The tool can have two words.
  if [ "$tool" != ctr ]; then as_runtime timeout "$1" $tool pull "$2"; exit; fi
  make_work_folder
  read_containerd_settings
  as_runtime timeout "$1" ctr content fetch-object ${hosts:+--hosts-dir "$hosts"} "$2"
)

# Prints the image with which the container runtime starts each pod.
runtime_sandbox_image() {
  find_image_tool
  settings=$(containerd_settings_file)
  # shellcheck disable=SC2086  # The tool can have two words.
  {
    case $tool in *crictl) $tool info || : ;; esac
    # containerd 2 does not tell the image to crictl. k3s, RKE2 and k0s have their own containerd, which is not on the path.
    cat /var/lib/rancher/*/agent/etc/containerd/config.toml /run/k0s/containerd-cri.toml || :
    if [ -S /run/crio/crio.sock ]; then crio config; else containerd ${settings:+--config "$settings"} config dump || :; fi
  } 2>/dev/null | sed -En "s/^[ \"#]*(sandboxImage\":|(sandbox_image|sandbox|pause_image) =) [\"']([^\"']+).*/image \3/p" | head -n 1
}
