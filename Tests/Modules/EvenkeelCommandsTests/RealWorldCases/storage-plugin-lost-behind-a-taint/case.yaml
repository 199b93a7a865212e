source: "AMD-AGI/Primus-SaFE#730"
situation: "The RBD plugin does not tolerate a new taint, and is gone from w-4. The CSINode of w-4 still lists its driver."
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    blocked: []
    findings: ["broken-daemon ceph-csi-rbd/ceph-csi-rbd-nodeplugin"]
    says: ["fail to mount volumes on w-4"]
    neverSays: ["fail to mount volumes on w-3", "external load balancers"]
