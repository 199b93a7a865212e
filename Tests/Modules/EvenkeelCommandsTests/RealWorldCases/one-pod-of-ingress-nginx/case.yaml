situation: ingress-nginx has one pod. Two applications have a load balancer of their own, one of them on port 53.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --no-start-first --output json
    findings: [ingress-outage kube-system/ingress-nginx-controller, single-replica apps/blog, single-replica apps/chat]
    noFindings: [ingress-outage apps/blog, dns-outage apps/chat]
    says: [all external traffic will stop]
