situation: "A topology spread wants three zones, and two are left: a pod that waits for its node would not be let in again."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: ["a-1", "a-2"]
    findings: ["topology-spread"]
