situation: >-
  The only pod of a webhook judges each binding, also that of its own next pod. It is tied to its node, so no waiver
  can bring it back.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    planned: ["w-2", "w-3"]
    blocked: ["w-1"]
    says: ["exclude the pod's namespace"]
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --waive 'eviction-forbidden policy/judge until 2099-01-01:
      tonight' --waive 'pinned-pod policy/judge until 2099-01-01: tonight' --output json
    blocked: ["w-1"]
