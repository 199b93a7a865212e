source: siderolabs/talos#13480
situation: The API servers are started with a feature gate that 1.35 has removed. They do not start with it any more.
runs:
  - run: evenkeel plan upgrade --to 1.35.5 --snapshot cluster.json.gz --output json
    exit: 3
    findings: [version-note cp-1]
    says: [UserNamespacesPodSecurityStandards]
