situation: "An operator that nobody knows writes its budget back."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    says: ["make the change in the QuasarCluster resource index, which manages the PDB"]
