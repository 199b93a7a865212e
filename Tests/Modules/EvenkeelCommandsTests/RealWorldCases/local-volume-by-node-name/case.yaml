source: rancher/local-path-provisioner#451
situation: >-
  A volume in a folder of w-2 names its node by matchFields. The scheduler compares only labels with the affinity of a
  volume, so the database starts anywhere, with an empty folder.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    planned: [w-1, w-3]
    blocked: [w-2]
    findings: [eviction-forbidden ledger/books-db]
    says: [nodeSelector]
    neverSays: [cannot run on any other node, has no node left to move to]
