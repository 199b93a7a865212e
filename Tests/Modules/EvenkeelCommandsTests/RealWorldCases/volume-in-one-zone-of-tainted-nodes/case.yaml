source: hetznercloud/csi-driver#1059
situation: The volume of the git server is in one zone. There one node has a taint, and another has no memory left.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    planned: [f-1, f-2, f-3, n-1, n-2]
    blocked: []
