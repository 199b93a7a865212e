source: kubevirt/kubevirt#9585
situation: >-
  A virtual machine with LiveMigrate selects a label that only its own node has. KubeVirt denies its eviction, so it
  cannot wait for that node.
runs:
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane'
      --output json
    planned: ["w-2", "w-3"]
    blocked: ["w-1"]
    says:
      - "without the required label licence=erp"
      - "KubeVirt keeps the virtual machine running until it can be live-migrated"
      - "label another node with licence=erp"
    neverSays: ["kubevirt.io/schedulable=true"]
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --waive
      'pinned-pod vms/erp until 2099-01-01: tonight' --output json
    blocked: ["w-1"]
