source: Altinity/clickhouse-operator#1081
situation: >-
  Each worker has two pods of ClickHouse on local disks. The PDB allows one, and the operator undoes a change of it.
runs:
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane'
      --output json
    exit: 3
    blocked: ["w-1", "w-2", "w-3"]
    says: ["allow 2 unavailable at a time (make the change in the ClickHouseInstallation resource events, which manages the PDB)"]
    neverSays: ["kubectl"]
