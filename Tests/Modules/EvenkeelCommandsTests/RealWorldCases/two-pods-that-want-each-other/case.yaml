situation: "Two pods must run beside each other. Once both are away, neither can be the first."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: ["w-1"]
    findings: ["pod-affinity"]
