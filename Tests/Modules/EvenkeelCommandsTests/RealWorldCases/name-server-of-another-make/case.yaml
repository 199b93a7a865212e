situation: Unbound is the DNS server, with its own labels, and Envoy takes the requests. Each has one pod.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --no-start-first --output json
    findings: [dns-outage kube-system/unbound, ingress-outage kube-system/envoy]
    order: [apps/, kube-system/unbound]
