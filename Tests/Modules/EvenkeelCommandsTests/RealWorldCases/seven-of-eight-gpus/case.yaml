source: NVIDIA/gpu-operator#1065
situation: A model server uses 8 GPUs of g-2, which offers 7 since one has reported an error. All others are in use.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    planned: [w-1, w-2]
    blocked: [g-1, g-2, g-3]
    findings: [no-room models/llm-b]
    says: ["it also cannot be rescheduled onto g-2, because its replacement pod requests more resources than that node has"]
