source: "redpanda-data/redpanda-operator#1572"
situation: "The operator deletes the claim of a broker that has been Pending for a minute, as it is during a reboot."
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    exit: 3
    blocked: [w-1, w-2, w-3]
    says: ["unbind-pvcs-after"]
