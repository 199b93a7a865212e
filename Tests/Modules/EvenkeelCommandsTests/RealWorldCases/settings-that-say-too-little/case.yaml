situation: Settings that belong to something else, or to a workload that there is not, and a soak time of eight days.
runs:
  - run: evenkeel plan maintenance --snapshot snapshot.json --config values.yaml
    exit: 1
    says: ["values.yaml:1:1: replicaCount: `replicaCount` and 4 other keys are unknown, so this may be the wrong file"]
    neverSays: [unknown key `image`]
  - run: "echo 'objectives: [{workload: shop/typo, availability: 99.9%}]' > evenkeel.yaml; evenkeel plan maintenance --snapshot snapshot.json"
    says: ["evenkeel.yaml: `objectives` refers to `shop/typo`, which matches no workload in the cluster"]
  - run: "echo 'policy: {canary: {nodes: 1, soak: 200h}}' > evenkeel.yaml; evenkeel plan maintenance --snapshot snapshot.json --output json"
    says: ['"soakSeconds" : 720000']
  - run: rm evenkeel.yaml; evenkeel plan maintenance --snapshot snapshot.json --canary 1:200h --output json
    says: ['"soakSeconds" : 720000']
