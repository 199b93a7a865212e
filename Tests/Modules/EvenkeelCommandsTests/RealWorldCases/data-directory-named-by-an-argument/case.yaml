situation: >-
  The arguments of VictoriaMetrics and Tempo name an emptyDir as their data directory. Traefik and a sidecar of Istio
  only call a folder "data".
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz
    says: ["victoria will lose the data in /vm,", "tempo will lose the data in /srv/traces,"]
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    noFindings: ["empty-directory edge/traefik", "empty-directory shop/api"]
