situation: "The manager of the storage crashes on all nodes. It alone opens the budgets of their storage pods."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: ["w-1", "w-2", "w-3"]
