situation: The namespace enforces restricted. Its pods run as non-root, but have no seccomp profile and drop no capabilities.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    blocked: [w-1, w-2]
