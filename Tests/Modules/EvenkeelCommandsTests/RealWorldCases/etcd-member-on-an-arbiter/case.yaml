source: deckhouse/deckhouse#16978
situation: Two control-plane nodes, and an arbiter that has the third member of etcd but no role.
runs:
  - run: evenkeel plan maintenance --max-out 3 --snapshot cluster.json.gz --output json
    planned: [m-1, m-2, a-1, w-1, w-2, w-3]
    blocked: []
    apart: [m-1, m-2, a-1]
