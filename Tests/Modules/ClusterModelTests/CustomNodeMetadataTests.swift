import ClusterModel
import Testing

/// Checks which metadata is copied to a replacement node, and which is specific to the machine.
@Suite struct CustomNodeMetadataTests {
    @Test(arguments: [
        ("pool", "gpu", true), ("node-role.kubernetes.io/worker", "", true), ("example.com/rack", "7", true),
        ("topology.kubernetes.io/zone", "a", true),
        ("node.kubernetes.io/exclude-from-external-load-balancers", "", true),
        ("kubernetes.io/hostname", "w-1", false), ("kubernetes.io/arch", "arm64", false),
        ("node.kubernetes.io/instance-type", "m5", false), ("node-role.kubernetes.io/control-plane", "", false),
        ("feature.node.kubernetes.io/cpu-model.id", "85", false), ("topology.hostpath.csi/node", "x", false),
        ("nvidia.com/gpu.product", "L4", false), ("openebs.io/nodename", "w-1", false),
        ("nvidia.com/gpu-driver-upgrade-state", "upgrade-done", false), ("topology.gke.io/zone", "b", false),
        ("cloud.google.com/gke-nodepool", "p1", false), ("eks.amazonaws.com/nodegroup", "gpu", false),
        ("kubernetes.azure.com/agentpool", "p1", false), ("agentpool", "p1", false),
        ("karpenter.sh/nodepool", "x", false), ("karpenter.k8s.aws/instance-gpu-name", "a10g", false),
        ("cpu-model.node.kubevirt.io/Haswell", "true", false), ("katacontainers.io/kata-runtime", "true", false),
        ("amd.feature.node.kubernetes.io/gpu", "1", false),
    ])
    func `only user-defined labels are copied`(key: String, value: String, isCopied: Bool) {
        let traits = UserDefinedNodeMetadata(labels: [key: value], taints: [], of: ["w-1", "10.0.0.1"])
        #expect(traits.labels == (isCopied ? [key: value] : [:]))
    }

    @Test(arguments: [
        ("dedicated", true), ("node-role.kubernetes.io/gpu", true), ("node.kubernetes.io/unreachable", false),
        ("node.kubernetes.io/out-of-service", false), ("node-role.kubernetes.io/control-plane", false),
        ("evenkeel.io/maintenance-ahead", false), ("node.cluster.x-k8s.io/outdated-revision", false),
        ("weave.works/kured-node-reboot", false), ("ToBeDeletedByClusterAutoscaler", false),
        ("DeletionCandidateOfClusterAutoscaler", false), ("karpenter.sh/disrupted", false),
        ("ebs.csi.aws.com/agent-not-ready", false), ("nvidia.com/gpu", true),
    ])
    func `only user-defined taints are copied`(key: String, isCopied: Bool) {
        let taint = Taint(key: key, effect: .noSchedule)
        #expect(UserDefinedNodeMetadata(labels: [:], taints: [taint], of: []).taints == (isCopied ? [taint] : []))
    }

    @Test(arguments: [
        ("example.com/owner", true), ("cluster-autoscaler.kubernetes.io/scale-down-disabled", true),
        ("kubeadm.alpha.kubernetes.io/cri-socket", false), ("flannel.alpha.coreos.com/backend-data", false),
        ("csi.volume.kubernetes.io/nodeid", false), ("etcd.k3s.cattle.io/node-name", false),
        ("evenkeel.io/cordoned-by", false), ("machineconfiguration.openshift.io/currentConfig", false),
        ("machine.openshift.io/machine", false), ("weave.works/kured-reboot-in-progress", false),
    ])
    func `only user-defined annotations are copied`(key: String, isCopied: Bool) {
        let traits = UserDefinedNodeMetadata(labels: [:], taints: [], annotations: [key: "x"], of: [])
        #expect(traits.annotations == (isCopied ? [key: "x"] : [:]))
    }

    @Test func `a node keeps its own zone, gets every other label, and has each taint once`() {
        func node(zone: String, pool: String) -> Node {
            let taint = Taint(key: "dedicated", value: pool, effect: .noSchedule)
            return Node(
                name: "in-\(zone)",
                labels: ["topology.kubernetes.io/zone": zone, "pool": pool],
                taints: [taint],
                allocatable: .zero
            )
        }
        let (old, new) = (node(zone: "a", pool: "gpu"), node(zone: "b", pool: "spare"))
        let replacement = new.adding(old.customMetadata)
        #expect(replacement.labels == ["topology.kubernetes.io/zone": "b", "pool": "gpu"])
        #expect(replacement.taints == old.taints)
        #expect(replacement.adding(old.customMetadata) == replacement)
    }
}
