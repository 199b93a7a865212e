source: gavinmcfall/home-ops#1968
situation: >-
  Three instances of a database may not share one of three nodes. The helper of their operator runs only on n-1, as the
  primary does.
runs:
  - run: evenkeel plan maintenance --max-out 3 --snapshot cluster.json.gz --output json
    planned: [n-1, n-2, n-3]
    blocked: []
    apart: [n-1, n-2, n-3]
    last: n-1
    findings: [pinned-pod cnpg-system/pgbackrest-controller]
