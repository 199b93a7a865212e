situation: "An object store without a PDB heals its drives after its pods are Ready."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: []
    apart: [w-1, w-2, w-3]
    findings: [ready-not-recovered]
    says: ["health of Tenant data/objects, so the run continues as soon as each pod is Ready"]
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane'
    says: ["gates: [{name: objects"]
