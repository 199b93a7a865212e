source: k3s-io/k3s#1606
situation: Three k3s servers have one pod each of CoreDNS, Traefik and five small applications.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --no-start-first --output json
    planned: [cp-1, cp-2, cp-3]
    findings: [dns-outage kube-system/coredns, ingress-outage kube-system/traefik]
    noFindings: [single-replica kube-system/coredns, single-replica kube-system/traefik]
    order: [apps/, kube-system/coredns]
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --no-start-first | grep -m 1 -o 'dns-outage\|ingress-outage\|single-replica'
    says: [dns-outage]
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --no-start-first | tr -s ' \n' ' '
    says: [will fail for every workload, all external traffic will stop, --start-first]
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    planned: [cp-1, cp-2, cp-3]
    warnings: []
