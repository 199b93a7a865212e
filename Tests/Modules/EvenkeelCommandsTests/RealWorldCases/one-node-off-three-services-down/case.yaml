source: a Korean post-mortem of 24 May 2026
situation: A Pending pod has its volume on w-3, which somebody has left cordoned.
runs:
  - run: evenkeel plan maintenance --selector kubernetes.io/hostname=w-1 --snapshot cluster.json.gz --output json
    says: ["is Pending and will stay down, because it needs w-3, which was cordoned outside this plan"]
    neverSays: [may consume capacity, may preempt]
