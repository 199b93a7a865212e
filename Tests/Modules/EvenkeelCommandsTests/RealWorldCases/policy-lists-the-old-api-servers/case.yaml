source: "open-telemetry/opentelemetry-operator#5558"
situation: "A NetworkPolicy allows egress only to the addresses of the three control-plane nodes, and one is replaced."
runs:
  - run: evenkeel plan replace cp-2 --delete-node --snapshot cluster.json.gz --output json
    planned: [cp-2]
    findings: ["needed-address cp-2"]
    says: ["NetworkPolicy"]
