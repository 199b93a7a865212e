source: openshift/hypershift#8549
situation: A tenant's etcd has three members, one on each of w-1 to w-3, and a PDB that lets two of them go.
runs:
  - run: evenkeel plan maintenance --max-out 3 --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    blocked: []
    noFindings: [lost-majority]
    says: ["tenant-blue/etcd: 3 of 3 allowed evictions used", '"rounds" : 3']
