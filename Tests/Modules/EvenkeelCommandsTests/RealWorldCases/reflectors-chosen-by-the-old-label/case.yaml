source: Reddit's post-mortem of 14 March 2023
situation: A BGPPeer selects nodes by the label master, and no pod does.
runs:
  - run: evenkeel plan upgrade --to 1.24.17 --snapshot cluster.json.gz --output json
    says: [objects or tools may select nodes by the label]
