source: "Flagsmith/flagsmith-charts#185"
situation: "One database pod has a volume, and a PDB with minAvailable 1. A second replica would be empty."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    blocked: ["w-2"]
    says: ["this workload's data cannot be shared with a second replica"]
    neverSays: ["scale up to"]
