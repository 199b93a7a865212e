source: "threeport/threeport#511"
situation: "Only a sidecar mounts the claim of NATS, so the server keeps its streams in its container."
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    findings: ["single-replica threeport-control-plane/nats-js"]
    notYet:
      because: "the plan does not compare the mounts of the containers"
      says: ["does not mount"]
