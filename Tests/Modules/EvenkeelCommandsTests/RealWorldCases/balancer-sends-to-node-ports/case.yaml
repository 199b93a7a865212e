source: "kubernetes-sigs/aws-load-balancer-controller#885"
situation: "An external load balancer sends requests to the NodePort of every worker, also of a drained one."
runs:
  - run: evenkeel plan replace w-2 --delete-node --snapshot cluster.json.gz
    says: ["external load balancers"]
