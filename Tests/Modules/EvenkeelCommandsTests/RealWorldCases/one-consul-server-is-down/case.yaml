situation: >-
  One of three Consul servers is broken, and so is one of three web servers. Only the web servers need no majority.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz
    says: ["Do not waive the obstacles for mesh/consul if", "--waive \"spent-budget shop/web"]
    neverSays: ["--waive \"spent-budget mesh"]
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --waive 'spent-budget mesh/consul until 2099-01-01:
      tonight' --waive 'spent-budget shop/web until 2099-01-01: tonight' --output json
    blocked: ["w-1", "w-2"]
    says: ["only 1 of 3 members of StatefulSet mesh/consul"]
    noFindings: ["lost-majority shop/web"]
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --waive 'spent-budget mesh/consul until 2099-01-01:
      tonight' --waive 'spent-budget shop/web until 2099-01-01: tonight' --waive 'lost-majority mesh/consul until
      2099-01-01: tonight' --output json
    blocked: []
