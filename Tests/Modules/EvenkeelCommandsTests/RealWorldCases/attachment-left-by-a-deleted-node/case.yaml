source: "vmware-archive/cloud-director-named-disk-csi-driver#245"
situation: "A ReadWriteOnce volume is still attached to a node that was deleted, so it cannot attach to a third one."
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    findings: ["single-replica default/nginx"]
    notYet:
      because: "Evenkeel does not read VolumeAttachments"
      says: ["VolumeAttachment"]
