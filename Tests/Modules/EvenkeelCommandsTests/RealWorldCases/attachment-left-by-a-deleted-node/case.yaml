source: "vmware-archive/cloud-director-named-disk-csi-driver#245"
situation: "A ReadWriteOnce volume is still attached to a node that was deleted, so it cannot attach to a third one."
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    blocked: [w-1]
    says: ["fails to detach from w-0"]
