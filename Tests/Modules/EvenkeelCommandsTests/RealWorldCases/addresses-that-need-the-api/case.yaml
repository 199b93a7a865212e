source: kube-vip/kube-vip#732
situation: The cluster has one server, and a worker holds kube-vip's Lease for the address of the ingress.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    findings: [lease-holder w-2]
    says: [any IP address that the Lease holder announces will be unreachable from outside]
