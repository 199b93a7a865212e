source: binbashar/le-tf-infra-aws#1136
situation: The nodes are at 1.33, but kube-proxy is still at 1.31. It may be three minors older than the API server.
runs:
  - run: evenkeel plan upgrade --to 1.34.2-eks-b3126f4 --server-version 1.34.2 --snapshot cluster.json.gz --output json
    blocked: []
  - run: evenkeel plan upgrade --to 1.35.0 --server-version 1.35.0 --snapshot cluster.json.gz --output json
    findings: [add-on]
    says: [kube-proxy 1.31]
