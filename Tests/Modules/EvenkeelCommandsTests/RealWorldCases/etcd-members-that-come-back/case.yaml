source: k3s-io/k3s#13485
situation: >-
  Kubernetes 1.34 brings etcd 3.6, which reads the list of members from another place. After 3.5.21, members that were
  removed long ago come back.
runs:
  - run: evenkeel plan upgrade --to 1.34.3 --snapshot cluster.json.gz --output json
    exit: 3
    blocked: [cp-1, cp-2, cp-3, w-1, w-2]
    findings: [version-note cp-1]
    says: [3.5.26]
