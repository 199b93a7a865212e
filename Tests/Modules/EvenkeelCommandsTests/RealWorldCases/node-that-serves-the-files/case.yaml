situation: "One node serves the files of three pods over NFS."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --max-out 2 --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: []
    findings: ["needed-address w-4"]
