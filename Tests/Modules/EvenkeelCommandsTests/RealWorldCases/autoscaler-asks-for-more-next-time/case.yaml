source: devantler-tech/platform#1709
situation: >-
  The report engine started with 2 GiB. Its VerticalPodAutoscaler will give the next pod 13 GiB. No node has that much
  free before the shop's pods have left it.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    last: w-1
    moves: [reports/engine w-1 w-3, shop/web w-3 w-2]
  - run: evenkeel plan maintenance --selector kubernetes.io/hostname=w-1 --snapshot cluster.json.gz --output json
    exit: 3
    findings: [no-room reports/engine]
