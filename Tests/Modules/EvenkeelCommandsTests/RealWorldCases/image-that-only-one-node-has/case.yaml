source: sentry-kubernetes/charts#2038
situation: The image of the only PostgreSQL pod has left its registry. Only w-1 has it, and a nightly dump fails to pull it on w-3.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    planned: [w-2, w-3]
    blocked: [w-1]
    findings: [image-unavailable tracker/tracker-postgresql]
    noFindings: [job-running]
    says: ["postgresql:15.3.0-debian-11-r0", ImagePullBackOff, "preload the image on the nodes that the pod may move to (w-2, w-3"]
  - run: >-
      evenkeel snapshot --snapshot cluster.json.gz -o small.json.gz &&
      evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot small.json.gz --output json
    blocked: [w-1]
  - run: >-
      evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
      --waive 'image-unavailable tracker/tracker-postgresql until 2099-01-01: it may be down with its node'
    planned: [w-1, w-2, w-3]
    warnings: [image-unavailable tracker/tracker-postgresql]
    says: [will stay on w-1]
  - run: >-
      evenkeel plan maintenance --node w-1 --snapshot cluster.json.gz --playbook os-patch --save plan.json
      --waive 'image-unavailable tracker/tracker-postgresql until 2099-01-01: it may be down with its node' >/dev/null &&
      evenkeel rehearse plan.json --snapshot cluster.json.gz --runs 1
    says: [100 % of runs, tracker/tracker-postgresql]
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot copied.json.gz --output json
    planned: [w-1, w-2, w-3]
    noFindings: [image-unavailable]
  # RabbitMQ, whose init container has the lost image under a short name.
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot init-container.json.gz --output json
    blocked: [w-1]
    says: ["os-shell:11", ErrImagePull]
  # Keycloak with imagePullPolicy Always. All nodes have the image, and a waiver cannot help.
  - run: >-
      evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot pulled-always.json.gz --output json
      --waive 'image-unavailable tracker/tracker-keycloak until 2099-01-01: it may be down with its node'
    blocked: [w-1]
    says: [IfNotPresent]
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot registry-is-gone.json.gz --output json
    blocked: []
    findings: ["image-unavailable suite/licence"]
    says: ["pulls from its registry, installer.site.example:5000, are failing"]
