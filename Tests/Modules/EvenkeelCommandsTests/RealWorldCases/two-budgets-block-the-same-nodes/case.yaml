situation: >-
  Two PDBs block the same four nodes, so each fix alone frees none. A pod without a controller blocks one other node.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz
    says:
      - "Together, these fixes unblock 4 nodes: w-1, w-2, w-3, w-4"
      - "Fix pay/audit [impossible-budget]"
      - "patch pdb audit -p '{\"spec\":{\"minAvailable\":null,\"maxUnavailable\":1}}'"
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --waive 'impossible-budget ledger until 2099-01-01:
      tonight'
    says: ["for ledger has no effect", "pay/ledger`"]
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector pool=gpu
    exit: 64
    says: ["--selector pool=gpu: matches no node"]
    neverSays: ["OK"]
