source: "coreos/etcd-operator#1130"
situation: "Three members of an operator's etcd never restart, keep their data in an emptyDir, and have no PDB."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --max-out 3 --output json
    blocked: ["worker-1", "worker-2", "worker-3"]
    says: ["empty-directory"]
    neverSays: ["--jobs"]
