source: kubernetes/website#55178
situation: At night an autoscaler leaves two pods of the checkout, and its PDB wants two.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    planned: [w-2, w-4]
    blocked: [w-1, w-3]
    findings: [impossible-budget shop/checkout]
    says: [minReplicas]
