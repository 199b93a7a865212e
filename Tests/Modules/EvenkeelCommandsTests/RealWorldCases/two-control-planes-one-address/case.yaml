source: kube-vip/kube-vip#941
situation: Two control-plane nodes, each with a member of etcd, which needs both.
runs:
  - run: evenkeel plan maintenance --max-out 2 --snapshot cluster.json.gz --output json
    planned: [cp-1, cp-2, w-1, w-2, w-3]
    blocked: []
    apart: [cp-1, cp-2]
    findings: [control-plane-quorum cp-1, control-plane-quorum cp-2]
