situation: Nobody has asked the API for its version, but the nodes of the control plane say theirs.
runs:
  - run: evenkeel snapshot --snapshot cluster.json.gz -o other.json
    says: [Kubernetes v1.33.1]
