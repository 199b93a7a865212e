source: "kubernetes/kubernetes#138760"
situation: "A pod ran out of memory at 2Gi, and was resized in place to 8Gi. Its template still says 2Gi."
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    blocked: []
    findings: ["smaller-pod search/index-0"]
    says: ["has 8 GiB of memory, but its replacement would get 2 GiB"]
