source: OT-CONTAINER-KIT/redis-operator#1677
situation: The leaders and the followers of one RedisCluster have a PDB each, and both pods of one shard run on w-1.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    blocked: []
    says: [sessions-follower and 1 other]
