situation: "A webhook judges every eviction, and nobody is behind it."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: ["w-1", "w-2", "w-3"]
    says: ["would reject the pod's eviction"]
    exit: 3
