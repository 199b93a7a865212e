source: rook/rook#13168
situation: >-
  One of three monitors of Ceph crashes, and each is a Deployment of its own. A waiver of their PDB would leave one
  monitor.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane'
    says: ["Do not waive the obstacles for rook-ceph/rook-ceph-mon-pdb", "rook-ceph-mon-c"]
    neverSays: ["--waive"]
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane'
      --output json
    planned: ["w-3"]
    blocked: ["w-1", "w-2"]
    noFindings: ["lost-majority"]
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --waive
      'spent-budget rook-ceph/rook-ceph-mon-pdb until 2099-01-01: tonight' --output json
    blocked: ["w-1", "w-2"]
    says: ["only 1 of 3 members of rook-ceph/rook-ceph-mon-pdb"]
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane' --waive
      'spent-budget rook-ceph/rook-ceph-mon-pdb until 2099-01-01: tonight' --waive 'lost-majority
      rook-ceph/rook-ceph-mon-pdb until 2099-01-01: tonight' --output json
    blocked: []
