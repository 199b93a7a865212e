source: k0sproject/k0s#7398
situation: Two of four workers run a system with cgroup v1, where a kubelet of 1.35 does not start.
runs:
  - run: evenkeel plan upgrade --to 1.35.2 --snapshot cluster.json.gz --output json
    findings: [version-note w-1, version-note w-2]
    noFindings: [version-note cp-1, version-note w-3, version-note w-4]
    says: [cgroup v1]
