source: prometheus-community/helm-charts#3424
situation: >-
  Prometheus, Alertmanager and Grafana keep their data in emptyDir volumes. The emptyDir volumes of Argo CD hold only
  copies.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --selector '!node-role.kubernetes.io/control-plane'
    says: ["stack-grafana will lose the data in /var/lib/grafana", "prometheus-stack will lose the data in /prometheus"]
    neverSays: ["/helm-working-dir", "/shared", "/home/argocd"]
