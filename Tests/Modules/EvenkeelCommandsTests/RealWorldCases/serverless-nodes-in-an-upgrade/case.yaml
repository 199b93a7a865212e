source: aws/aws-eks-best-practices#476
situation: Two nodes of Fargate exist for one pod each. Nobody can log in there, and they are renewed with their pod.
runs:
  - run: evenkeel plan upgrade --to 1.34.2 --server-version 1.34.2 --snapshot cluster.json.gz --output json
    planned: [ip-10-0-0-17.ec2.internal, ip-10-0-1-17.ec2.internal, ip-10-0-2-17.ec2.internal]
    blocked: []
    says: [fargate-ip-10-0-9-4.ec2.internal, fargate-ip-10-0-9-5.ec2.internal]
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    planned: [ip-10-0-0-17.ec2.internal, ip-10-0-1-17.ec2.internal, ip-10-0-2-17.ec2.internal]
