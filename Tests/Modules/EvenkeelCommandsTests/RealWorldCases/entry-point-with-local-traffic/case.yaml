source: hetznercloud/hcloud-cloud-controller-manager#1303
situation: Both ingress pods stand on one node, and the load balancer asks only nodes that have one. There is no PDB.
runs:
  - run: evenkeel plan maintenance --max-out 2 --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    planned: [w-1, w-2, w-3, w-4, w-5]
    blocked: []
    noFindings: [single-replica]
