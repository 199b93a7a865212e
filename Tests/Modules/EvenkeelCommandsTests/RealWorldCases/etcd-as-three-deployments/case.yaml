situation: "Each member of an etcd is a Deployment of its own. Only one of them may be away at a time."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --max-out 3 --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: []
    says: ["coord/etcd-a and 2 others"]
