#!/bin/bash
# peer-kubectl.sh batches|careful|rolling LIMIT SSH-CONFIG STEP NODE...: the benchmark's loop around `kubectl drain`.
# With `batches`, LIMIT nodes start together when the batch before is done. With `careful`, the first node goes alone,
# and a batch is done only when all workloads are Ready. With `rolling`, a node starts as soon as another one is done.
# STEP is `reboot`, or a script, after which a node reboots if that is due. The loop starts no more nodes after a failure.
set -euo pipefail
order=$1 limit=$2 ssh_config=$3 step=$4
shift 4

log() { echo "$(date +%T.%3N) $*"; }
as_root() { ssh -F "$ssh_config" -l ops "$1" sudo sh -e <<<"$2"; }
boot_and_readiness() {
  kubectl get node "$1" --output 'jsonpath={.status.nodeInfo.bootID} {.status.conditions[?(@.type=="Ready")].status}'
}

maintain() {
  local node=$1 old_boot=none output state end
  log "$node: drain"
  kubectl drain "$node" --ignore-daemonsets --delete-emptydir-data --timeout 6m
  log "$node: step"
  [ "$step" = reboot ] || output=$(as_root "$node" "$step; ls /run/reboot-required 2>/dev/null || :")
  if [ "$step" = reboot ] || [[ $output = */run/reboot-required ]]; then
    # The reboot may close the connection before ssh has the exit code.
    old_boot=$(as_root "$node" 'cat /proc/sys/kernel/random/boot_id; systemctl reboot') || [ -n "$old_boot" ]
  fi
  end=$((SECONDS + 600))
  until state=$(boot_and_readiness "$node") && [[ $state != "$old_boot "* && $state = *" True" ]]; do
    [ $SECONDS -lt $end ]
    sleep 1
  done
  kubectl uncordon "$node"
  log "$node: done"
}

running=0
await_one() {
  wait -n
  running=$((running - 1))
}

allowed=$limit
[ "$order" != careful ] || allowed=1
while [ $# -gt 0 ]; do
  starting=("${@:1:allowed-running}")
  allowed=$limit
  shift ${#starting[@]}
  # The nodes are cordoned together, so that no pod moves from one of them to another.
  [ ${#starting[@]} = 1 ] || kubectl cordon "${starting[@]}"
  for node in "${starting[@]}"; do
    maintain "$node" &
    running=$((running + 1))
  done
  await_one
  while [ $running -gt 0 ] && { [ "$order" != rolling ] || [ $# = 0 ]; }; do await_one; done
  [ "$order" != careful ] || kubectl rollout status deployments,statefulsets --namespace shop --timeout 6m
done
