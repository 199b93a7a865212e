source: "kubernetes/kubeadm#2867"
situation: "The API servers have --encryption-provider-config, which kubeadm-config lacks. Only the checks over SSH can find that."
runs:
  - run: evenkeel plan upgrade --to 1.35.0 --snapshot cluster.json.gz | tr -s ' \n' ' '
    says: ["manual changes to the control plane"]
