situation: >-
  The only pod of a webhook could run anywhere, but the scheduler must ask it to place its next pod. Another webhook
  excepts its own namespace.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --no-start-first --output json
    planned: ["w-2", "w-3"]
    blocked: ["w-1"]
    findings: ["lone-webhook audit/check"]
    says: ["check will be down"]
