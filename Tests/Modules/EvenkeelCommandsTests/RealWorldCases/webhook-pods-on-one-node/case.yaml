situation: "Both pods that answer a webhook for all new pods are tied to one node."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: []
    warnings: ["lone-webhook", "pinned-pod"]
