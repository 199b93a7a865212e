situation: "Kubernetes has no scheduler: it crashes on all control-plane nodes. What is evicted gets no node."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    blocked: ["w-1", "w-2", "w-3"]
    says: ["no kube-scheduler pod is Ready"]
