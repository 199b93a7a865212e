source: hetznercloud/csi-driver#1155
situation: >-
  w-2 has been silent for two hours. A volume is still attached to it, so the next pod of the database waits on w-3.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    planned: [w-1, w-3]
    blocked: [w-2]
    findings: [node-not-ready w-2]
    says: [drain w-2 --powered-off]
