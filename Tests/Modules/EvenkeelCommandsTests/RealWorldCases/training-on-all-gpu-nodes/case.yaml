source: kubeflow/trainer#2185
situation: A training has a pod on each of four nodes. If one of them leaves, the whole training stops.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    says: [checkpoint]
  - run: evenkeel plan maintenance --jobs never --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    planned: [w-1, w-2]
    blocked: [g-1, g-2, g-3, g-4]
    findings: [job-running research/speech-7b]
