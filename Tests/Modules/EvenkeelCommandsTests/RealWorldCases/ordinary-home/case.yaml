situation: An ordinary cluster of three machines at home, without a fault.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    planned: [attic, cellar, shed]
    blocked: []
    warnings:
      - single-replica kube-system/coredns
      - single-replica kube-system/traefik
      - volume home/vaultwarden
      - volume home/photos
      - volume home/home-assistant
      - control-plane-quorum attic
