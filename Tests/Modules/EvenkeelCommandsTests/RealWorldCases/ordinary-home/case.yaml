situation: An ordinary cluster of three machines at home, without a fault.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    planned: [attic, cellar, shed]
    blocked: []
    warnings:
      - volume home/vaultwarden
      - volume home/photos
      - volume home/home-assistant
      - control-plane-quorum attic
