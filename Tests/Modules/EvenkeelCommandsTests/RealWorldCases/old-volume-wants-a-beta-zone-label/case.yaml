source: "Azure/AKS#3668"
situation: "An old volume requires the beta zone labels, which only the node to be replaced still has."
runs:
  - run: evenkeel plan replace w-1 --delete-node --snapshot cluster.json.gz --output json
    exit: 3
    blocked: [w-1]
    says: ["can only be used on nodes with the label failure-domain.beta.kubernetes.io/"]
