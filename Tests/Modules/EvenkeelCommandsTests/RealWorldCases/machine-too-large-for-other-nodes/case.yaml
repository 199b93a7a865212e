situation: >-
  A virtual machine of Harvester is larger than every other node. It leaves only by a migration.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    planned: ["w-2", "w-3"]
    blocked: ["w-1"]
    findings: ["no-room w-1"]
    says: ["KubeVirt keeps the virtual machine running until it can be live-migrated"]
