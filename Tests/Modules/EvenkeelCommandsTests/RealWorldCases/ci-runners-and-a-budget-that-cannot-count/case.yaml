source: actions/actions-runner-controller#4618
situation: >-
  Two runners work on builds. Each belongs to an object of its own without a scale, so their PDB cannot be counted and
  allows nothing.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    planned: [w-3]
    blocked: [w-1, w-2]
    findings: [uncounted-budget builds/runners]
    neverSays: [as minAvailable 1]
