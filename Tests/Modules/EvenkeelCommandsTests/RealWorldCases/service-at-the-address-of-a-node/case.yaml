situation: "People reach a shop at the address of one node."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: []
    findings: ["needed-address w-1"]
