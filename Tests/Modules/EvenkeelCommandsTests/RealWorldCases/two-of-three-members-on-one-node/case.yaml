situation: "Two of three members have room on one node only."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: ["q-1"]
    says: ["although the workload would then lose quorum"]
