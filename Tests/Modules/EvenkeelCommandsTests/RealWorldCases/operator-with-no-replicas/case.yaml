situation: "CloudNativePG is scaled to zero, and nothing lifts the budget of the primary."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: ["w-1", "w-2", "w-3"]
    findings: ["spent-budget db/orders-pg-primary"]
