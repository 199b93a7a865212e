situation: Behind a carriage return, a comment would be written over the command that two people are to sign.
runs:
  - run: |
      evenkeel plan maintenance --snapshot cluster.json --playbook playbook.yaml --save plan.json > plan.txt &&
      evenkeel order make plan.json --cluster-id 11111111-2222-3333-4444-555555555555 --serial 1 --file 1.order > made.txt &&
      evenkeel order show 1.order
    says: ["run: rm -r /srv/data"]
    neverSays: ["\r"]
