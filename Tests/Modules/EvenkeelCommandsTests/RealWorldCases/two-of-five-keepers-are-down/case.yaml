situation: >-
  Five members of ClickHouse Keeper are a StatefulSet each, and two are broken.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz
    says: ["Do not waive the obstacles for olap/keeper"]
    neverSays: ["--waive"]
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --waive 'spent-budget olap/keeper until 2099-01-01:
      tonight' --output json
    blocked: ["w-1", "w-2", "w-3"]
    says: ["only 2 of 5 members of olap/keeper"]
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --waive 'spent-budget olap/keeper until 2099-01-01:
      tonight' --waive 'lost-majority olap/keeper until 2099-01-01: tonight' --output json
    blocked: []
