source: cloudnative-pg/cloudnative-pg#5233
situation: The node of a replica is replaced for good, and the data of the replica lies on a disk of that node.
runs:
  - run: evenkeel plan replace w-2 --with w-4 --snapshot cluster.json.gz --output json
    exit: 3
    blocked: [w-2]
    findings: [volume shop/orders-db-2]
    says: ["if the other pods of Cluster orders-db have the same data", "delete pvc/orders-db-2 pod/orders-db-2"]
