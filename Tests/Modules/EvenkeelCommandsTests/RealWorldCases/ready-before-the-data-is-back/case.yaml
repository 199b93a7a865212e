situation: "The pods of a sharded database are Ready before its shards have recovered."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: []
    apart: [w-1, w-2, w-3]
    findings: [ready-not-recovered]
    says: ["health of CrateDB data/metrics, so the run continues as soon as each pod is Ready"]
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane'
    says: ["gates: [{name: metrics"]
  - run: |
      echo 'gates: [{name: shards, command: "true"}]' >evenkeel.yaml
      evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    noFindings: [ready-not-recovered]
  - run: |
      rm evenkeel.yaml
      evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot opensearch.json.gz
    says: ["ready-not-recovered", "gate"]
