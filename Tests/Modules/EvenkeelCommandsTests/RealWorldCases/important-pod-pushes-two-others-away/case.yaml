source: kubernetes/kubernetes#133102
situation: >-
  The payment gateway has a high priority and finds no room. The scheduler may delete both pods of the shop to make room
  for it.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    findings: [no-room pay/gateway, preemption pay/ledger]
    says: [shop/web]
    neverSays: [1 of that workload's 2 pods]
