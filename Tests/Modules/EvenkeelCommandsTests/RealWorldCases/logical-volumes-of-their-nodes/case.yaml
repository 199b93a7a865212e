source: "topolvm/topolvm#41"
situation: "Five pods of a StatefulSet without a PDB have local volumes on three nodes. Three run whichever node is away."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    planned: ["w-1", "w-2", "w-3"]
    apart: ["w-1", "w-2", "w-3"]
