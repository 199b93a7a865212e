situation: A node's annotation names who has cordoned it, and the name has a semicolon. The advice is a command to copy.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json --output json
    findings: [foreign-work worker-1]
    says: ["evenkeel uncordon worker-1 --owner 'Kim Lee; reboot'"]
