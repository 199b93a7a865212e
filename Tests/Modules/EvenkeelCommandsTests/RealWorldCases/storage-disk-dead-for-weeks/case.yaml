source: rook/rook#15341
situation: >-
  A disk of s-3 is dead, so Ceph is not clean. Rook guards the disks of all other nodes until it is, whatever is
  cordoned.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    planned: [s-3]
    blocked: [s-1, s-2, s-4]
