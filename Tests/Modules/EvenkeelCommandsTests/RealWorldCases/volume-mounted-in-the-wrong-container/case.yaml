source: "threeport/threeport#511"
situation: "Only a sidecar mounts the claim of NATS, so the server keeps its streams in its container."
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    blocked: [w-2]
    findings: ["empty-directory threeport-control-plane/nats-js-0"]
    says: ["does not mount"]
