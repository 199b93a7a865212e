situation: "The controller of the EBS driver crashes. A database that moves would not get its volume."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --server-version 1.34.2 --output json
    findings: ["eviction-forbidden crm/postgres"]
    says: ["the volume of PVC crm/data-postgres-0 cannot be attached"]
