source: cloudnative-pg/cloudnative-pg#7346
situation: >-
  The operator of a database guards the primary, and lets another instance lead before it leaves. But the only other
  instance has been broken for days.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    blocked: [w-1]
    says: [shop/orders-db-2]
