situation: >-
  Gitea keeps its repositories in an emptyDir, and only the plugins of Grafana are on a claim. An init container fills
  the folder of a web site, and two equal replicas have no data of their own. A snapshot of Evenkeel has no mounts,
  and must give the same answer.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz
    says: ["gitea will lose the data in /data,", "grafana will lose the data in /var/lib/grafana,"]
    neverSays: ["/srv/www", "/var/query"]
  - run: >-
      evenkeel snapshot --snapshot cluster.json.gz --file again.json && evenkeel plan maintenance --snapshot
      again.json
    says: ["gitea will lose the data in /data,", "grafana will lose the data in /var/lib/grafana,"]
    neverSays: ["/srv/www", "/var/query"]
