source: dell/omnia#4992
situation: Of three control-plane nodes, cp-1 holds kube-vip's Lease for the address of the API.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    findings: [lease-holder cp-1]
