situation: An ordinary cluster of nine machines without a fault.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    blocked: []
    warnings:
      - single-replica monitoring/grafana
      - single-replica monitoring/alertmanager-main
      - single-replica monitoring/prometheus-main
      - single-replica logs/loki
  - run: evenkeel plan upgrade --to 1.35.1 --snapshot cluster.json.gz --output json
    blocked: []
