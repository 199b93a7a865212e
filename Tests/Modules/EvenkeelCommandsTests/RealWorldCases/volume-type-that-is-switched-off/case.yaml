source: kubernetes/kubernetes#136400
situation: A server fetches its pages by a gitRepo volume. From 1.36 on, nobody can switch these on any more.
runs:
  - run: evenkeel plan upgrade --to 1.36.1 --snapshot cluster.json.gz --output json
    findings: [removed-volume]
    says: [docs/handbook, gitRepo, 1.36 cannot mount]
