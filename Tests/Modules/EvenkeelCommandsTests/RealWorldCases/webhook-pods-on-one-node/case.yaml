situation: "Both pods that answer a webhook for all new pods are tied to one node. Once they are gone, nothing can create them."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: ["w-1"]
    says: ["exclude the pod's namespace from the webhook"]
