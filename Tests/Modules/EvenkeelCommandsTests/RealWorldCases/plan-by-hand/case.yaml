situation: People edit a plan. What is wrong with it is named with its line or its key.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json --save plan.json --output json
  - run: |
      sed 's/"worker-1"/"worker-9"/' plan.json > mine.json; evenkeel plan show mine.json
    says: [UNKNOWN, evenkeel verify]
    neverSays: [No PodDisruptionBudget is violated]
  - run: |
      sed 's/"maxOut" : "10%"/"maxOut" : 2/' plan.json > mine.json; evenkeel plan show mine.json
    exit: 1
    says: ["mine.json: policy.maxOut must be a string"]
  - run: |
      sed '0,/"reason" : /{/"reason" : /d}' plan.json > mine.json; evenkeel plan show mine.json
    says: [All 2 nodes can be maintained]
  - run: |
      sed '0,/"evenkeel\/v1",/s//"evenkeel\/v1"/' plan.json > mine.json; evenkeel plan show mine.json
    exit: 1
    says: ["mine.json: invalid JSON on line 3 ("]
  - run: |
      sed '1i // moved worker-2' plan.json > mine.json; evenkeel plan show mine.json
    exit: 1
    says: ["mine.json: invalid JSON on line 1 ("]
  - run: |
      sed 's/"service"/"servis"/' plan.json > mine.json; evenkeel plan show mine.json
    exit: 1
    says: ['campaign.purpose has the invalid value "servis" (expected upgrade, service or replace)']
