# shellcheck shell=sh
# evenkeel include=in-place.sh,reboot.sh,machine-state.sh,connections.sh
# Tells whether a node can keep its pods during its steps. InPlaceObstacle in Evenkeel's source reads the lines.

witness=/run/evenkeel-witness

# report_obstacle KIND NAME PATH
report_obstacle() { printf 'evenkeel-obstacle\t%s\t%s\t%s\n' "$1" "${2:-}" "${3:-}"; }

# Runs the playbook's `inPlace` script, and reports what uses the files that it names.
find_obstacles() {
  # Without root, the processes of other users would seem to use no file.
  cat /proc/1/maps >/dev/null
  paths=$(eval "$EVENKEEL_IN_PLACE_SCRIPT")
  files=$(printf '%s\n' "$paths" | file_identities)
  reason=$(reboot_reason)
  [ -z "$reason" ] || report_obstacle reboot "$reason"
  printf '%s' "$files" | owners_of_files | while read -r class name path; do
    case $class in pod | runtime | dependency | process) report_obstacle "$class" "$name" "$path" ;; esac
  done
  # No process maps these files for long, but the runtime starts them for each pod.
  printf '%s\n' "$files" | grep -E '/s?bin/(runc|crun|conmon|containerd-shim[^/]*)$|/cni/(bin/)?[^/.]*$' | sed -n 1p |
    while read -r _ path; do report_obstacle runtime 'the container runtime' "$path"; done
  # A bind mount of one file would keep the old file.
  mounted_host_paths | file_identities | while read -r identity path; do
    if printf '%s\n' "$files" | grep -q "^$identity "; then report_obstacle mount '' "$path"; fi
  done
  echo evenkeel-inspected
}

# Prints `KIND NAME VALUE` for what running pods rely on. The routes of single pods come and go.
state_for_pods() {
  echo "boot - $(cat /proc/sys/kernel/random/boot_id)"
  # shellcheck disable=SC2046  # Each unit is one argument.
  unit_classes $(systemctl list-units --type service --state active --plain --no-legend --full | awk '{ print $1 }') |
    sed -En 's/^(runtime|dependency) /restart /p'
  for family in -4 -6; do ip $family route show table all || :; ip $family rule || :; done 2>/dev/null |
    sed -E '/ dev (veth|cali|lxc|eni|azv|tap|gke)| table local |^fe80/d; s/ (linkdown|expires [0-9]*sec)//g; s/^/routes - /'
  { firewall_rules 2>/dev/null || :; } | sed 's/^/firewall - /'
}

# start_witness POD-UID HOST PORT: keeps connections from the probe pod to the API server open, until end_witness.
#
# The server waits 32 seconds for the end of a TLS record, so each connection sends one slowly, and overlaps with the
# next. With tcp_retries2 at 3, a connection breaks after three seconds without an acknowledgement.
# shellcheck disable=SC2016  # The inner shell expands its arguments.
start_witness() {
  process=$(processes_of_pod "$1" | head -n 1)
  rm -rf $witness && mkdir -m 700 $witness && cd $witness || exit
  enter="nsenter --net=/proc/${process:?the probe pod has no process}/ns/net"
  $enter sh -c 'echo 3 >/proc/sys/net/ipv4/tcp_retries2'
  $enter timeout 5 bash -c ': <>"/dev/tcp/$0/$1"' "$2" "$3"
  echo "$process $2 $3" >connection
  state_for_pods >before
  # shellcheck disable=SC2086  # $enter is a command with its option.
  setsid $enter env -i PATH="$PATH" bash -c 'exec -a evenkeel-witness bash -c "$@"' - '
    hold() (
      exec 3<>"/dev/tcp/$1/$2" && printf "\026\003\001\077\377" >&3 || exit
      for _ in {1..24}; do sleep 0.5 && printf x >&3 || exit; done
    )
    while [ -e before ] && [ -e "/proc/$0" ]; do
      { hold "$@" || : >lost; } &
      sleep 8
    done' "$process" "$2" "$3" </dev/null >/dev/null 2>&1 &
  echo evenkeel-inspected
}

# Reports what has happened to the probe pod and its surroundings since start_witness.
# shellcheck disable=SC2016  # The inner shell expands its arguments.
end_witness() {
  if [ -e $witness/before ]; then
    read -r process host port <$witness/connection
    state_for_pods | sort -u >$witness/after
    sort -u $witness/before | comm -3 - $witness/after | while read -r kind name _; do report_obstacle "$kind" "$name"; done | uniq
    # A connection notices a reset at its second write.
    sleep 1
    if ! nsenter --net="/proc/$process/ns/net" timeout 3 bash -c ': <>"/dev/tcp/$0/$1"' "$host" "$port" || [ -e $witness/lost ]; then
      report_obstacle connection
    fi
    rm -rf $witness
  else
    report_obstacle boot
  fi
  echo evenkeel-inspected
}
