situation: An ordinary managed cluster without a fault.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    blocked: []
    warnings: []
