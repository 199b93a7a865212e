source: cilium/cilium#40137
situation: Two pods of an operator tolerate everything, also a cordon, and may not share a node.
runs:
  - run: evenkeel plan maintenance --max-out 2 --snapshot cluster.json.gz --output json
    planned: [cp-1, w-1, w-2, w-3]
    blocked: []
    apart: [w-1, w-2]
