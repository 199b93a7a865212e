source: kubernetes/kubernetes#135923
situation: All nodes run containerd 1.7. The kubelet needs containerd 2 from 1.38 on, not before.
runs:
  - run: evenkeel plan upgrade --to 1.37.0 --snapshot cluster.json.gz --output json
    planned: [cp-1, w-1, w-2, w-3]
    blocked: []
    neverSays: [containerd 2]
  - run: evenkeel plan upgrade --to 1.38.0 --through 1.37.0 --snapshot cluster.json.gz --output json
    findings: [version-note]
    says: [containerd 2]
