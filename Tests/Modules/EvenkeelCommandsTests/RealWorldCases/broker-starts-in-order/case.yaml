source: CloudPirates-io/helm-charts#985
situation: >-
  All three members of a message broker run on the only node of their pool. The StatefulSet starts them one after the
  other, and the first is Ready only when it sees another one. So they stay down.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    blocked: []
    findings: [pinned-pod messages/broker]
    says: [podManagementPolicy]
