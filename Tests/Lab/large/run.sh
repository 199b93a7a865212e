#!/bin/bash
# Maintains many simulated nodes on a real control plane, a tenth at a time, and prints what that costs:
#
#    run.sh NODES plain|interrupted|kubectl
#
# `interrupted` kills the run after a third of the nodes and resumes it. After two thirds, it kills it again, and takes it
# over with another state folder. `kubectl` runs `kubectl drain` instead. The logs stay in .build/large.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
nodes=$1 case=$2

if [ -z "${EVENKEEL_LAB:-}" ]; then
  EVENKEEL_PROGRAM=$(readlink -m "${EVENKEEL_PROGRAM:-.build/release/evenkeel}")
  export EVENKEEL_PROGRAM
  rm -rf ".build/large/$nodes-$case"
  exec "$here/lab.sh" ".build/large/$nodes-$case" "$nodes" 6 "$here/run.sh" "$@"
fi

fail() { echo "large: $*: see $PWD" >&2; exit 1; }
timed() { /usr/bin/time --quiet -f '%e %U %S %M' -a -o times "$@" >>run.log 2>&1 </dev/null; }

# Kills the program when this many nodes have had their step.
run_until() {
  # shellcheck disable=SC2016  # The inner shell expands these.
  timed sh -c 'echo $$ >pid; exec "$@"' sh "$EVENKEEL_PROGRAM" "${@:2}" &
  until [ "$(wc -l <steps)" -ge "$1" ]; do
    kill -0 $! || fail "the run has stopped by itself"
    sleep 1
  done
  kill -KILL "$(cat pid)"
  wait $! || true
}

maintain_with_evenkeel() {
  echo '{kubernetes: {kubeconfig: evenkeel}, ssh: {user: root, port: 2222, identity: key, knownHosts: known_hosts}}' >evenkeel.yaml
  echo "{name: wait, steps: [{name: work, run: 'sleep 10; echo \$NODE >>$PWD/steps', become: false}]}" >wait.yaml
  "$EVENKEEL_PROGRAM" plan maintenance --playbook wait.yaml --max-out 10% --save plan.json >plan.log 2>&1 || fail "no plan"
  planning_requests=$(wc -l <audit.log)
  local last=(run plan.json --state-dir first)
  if [ "$case" = interrupted ]; then
    run_until $((nodes / 3)) "${last[@]}"
    run_until $((nodes * 2 / 3)) resume --state-dir first
    last=(resume --from-cluster --playbook-digest "$(sha256sum wait.yaml | cut -d' ' -f1)" --state-dir second)
  fi
  timed "$EVENKEEL_PROGRAM" "${last[@]}" || fail "the run has not finished"
}

maintain_with_kubectl() {
  seq -f 'node-%g' 0 $((nodes - 1)) >nodes
  KUBECONFIG=$PWD/evenkeel timed xargs -a nodes -P $((nodes / 10)) -I NODE sh -ec \
    'kubectl drain NODE --ignore-daemonsets; sleep 10; echo NODE >>steps; kubectl uncordon NODE' || fail "kubectl has failed"
}

written_bytes() { curl -s http://127.0.0.1:2379/metrics | awk '$1 == "etcd_debugging_mvcc_total_put_size_in_bytes" { printf "%.0f", $2 }'; }

touch steps
planning_requests=0 bytes_before=$(written_bytes)
if [ "$case" = kubectl ]; then maintain_with_kubectl; else maintain_with_evenkeel; fi

tail -n +$((planning_requests + 1)) audit.log | jq -r 'select(.stage == "ResponseComplete") |
  "\(.verb) \(.objectRef.resource)/\(.objectRef.subresource // "") \(.responseStatus.code)"' >requests
sort requests | uniq -c | sort -rn | sed -n 1,15p
awk -v nodes="$nodes" -v name="$case" -v requests="$(wc -l <requests)" -v evictions="$(grep -c 'eviction 201' requests)" \
  -v bytes=$(($(written_bytes) - bytes_before)) '
  { seconds += $1; cpu += $2 + $3; if ($4 > memory) memory = $4 }
  END {
    printf "large: %d nodes, %s: %d s, %d MiB, %d evictions; for each node %.3f CPU s, %.1f requests, %d kB into etcd\n",
      nodes, name, seconds, memory / 1024, evictions, cpu / nodes, requests / nodes, bytes / nodes / 1000
  }' times

[ "$(sort -u steps | wc -l)" = "$nodes" ] || fail "a node has not had its step"
[ "$(wc -l <steps)" = "$nodes" ] || fail "a step was repeated"
awk '/back in service/ { done[$2] = 1 } /: drained$/ && done[$2] { exit 1 }' run.log || fail "a finished node was drained again"
[ "$case" = kubectl ] || grep -q "^Maintenance finished: $nodes of $nodes nodes done" run.log || fail "the summary misses nodes"
kubectl get nodes --output json >nodes.json
jq -e 'all(.items[].spec; .unschedulable != true and all(.taints[]?; .effect != "PreferNoSchedule"))' nodes.json >/dev/null ||
  fail "a node has stayed cordoned or tainted"
