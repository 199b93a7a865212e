situation: An ordinary managed cluster without a fault.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    blocked: []
    warnings: [lone-webhook external-secrets/external-secrets-webhook, single-replica external-secrets/external-secrets]
