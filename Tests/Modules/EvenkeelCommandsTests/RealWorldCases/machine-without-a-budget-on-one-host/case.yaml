situation: >-
  A new KubeVirt creates no PDBs, so the cluster does not show whether this pinned virtual machine must migrate. A
  waiver lets it wait.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    planned: ["w-2", "w-3"]
    blocked: ["w-1"]
    says: ["if it uses another evictionStrategy, waive this obstacle"]
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --waive 'pinned-pod vms/crm until 2099-01-01: tonight'
      --output json
    planned: ["w-1", "w-2", "w-3"]
    blocked: []
