situation: "The Drain Cleaner of Strimzi is scaled to zero, and nothing restarts its brokers elsewhere."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --output json
    blocked: ["w-1", "w-2", "w-3"]
    findings: ["spent-budget kafka/events-kafka"]
