situation: >-
  Each worker has two members of ScyllaDB on local disks, under the PDB of their operator.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    exit: 3
    blocked: ["w-1", "w-2", "w-3"]
    says: ["allow 2 unavailable at a time (make the change in the ScyllaCluster resource main, which manages the PDB)"]
    neverSays: ["kubectl"]
