source: jaseci-labs/jac#6202
situation: >-
  Two pods share a volume and must stand on one node. The only other node of the zone has CPU and memory in plenty, but
  one place left under its limit of pods.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    planned: [a-1, a-2, b-1, b-2]
    blocked: []
    moves: [dev/editor a-1 a-2, dev/sync a-1 a-2]
