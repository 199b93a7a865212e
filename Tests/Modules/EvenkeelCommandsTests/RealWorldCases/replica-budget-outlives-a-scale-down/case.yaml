source: "cloudnative-pg/cloudnative-pg#5467"
situation: "A PDB of a larger cluster is left over. The operator on w-3 has an emptyDir with the name scratch-data."
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    findings: ["impossible-budget w-2"]
    noFindings: ["empty-directory"]
