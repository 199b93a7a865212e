import ClusterModel
import Testing

struct ExternalMaintenanceDetectionTests {
    /// A marker that another tool sets on a node.
    enum NodeMarker {
        case label(String, String)
        case annotation(String, String = "")
        case taint(String, String = "", Taint.Effect = .noSchedule)
        /// A node condition with the status True.
        case condition(String)
    }

    private func work(_ markers: [NodeMarker]) -> NodeMaintenanceByOthers? {
        var (labels, annotations, conditions, taints): (Labels, Labels, [String: String], [Taint]) = ([:], [:], [:], [])
        for marker in markers {
            switch marker {
            case .label(let key, let value): labels[key] = value
            case .annotation(let key, let value): annotations[key] = value
            case .taint(let key, let value, let effect): taints.append(Taint(key: key, value: value, effect: effect))
            case .condition(let type): conditions[type] = ""
            }
        }
        return NodeMaintenanceByOthers(labels: labels, annotations: annotations, taints: taints, conditions: conditions)
    }

    private static func openShift(_ key: String, _ value: String) -> NodeMarker {
        .annotation("machineconfiguration.openshift.io/\(key)", value)
    }

    private static let drain = [openShift("desiredDrain", "drain-b"), openShift("lastAppliedDrain", "uncordon-a")]
    private static let aws = "aws-node-termination-handler"

    /// The markers of each tool, taken from its source code and documentation.
    static let activeMarkers: [(name: String, stage: NodeMaintenanceByOthers.State, signs: [NodeMarker])] = [
        ("the machine-config operator", .working, [openShift("state", "Degraded")]),
        ("the machine-config operator", .working, [openShift("state", "Done")] + drain),
        ("kured", .working, [.annotation("weave.works/kured-reboot-in-progress", "2026-12-01T00:00:00Z")]),
        ("the GPU operator", .working, [.label("nvidia.com/gpu-driver-upgrade-state", "drain-required")]),
        ("the cluster autoscaler", .deleting, [.taint("ToBeDeletedByClusterAutoscaler", "1700000000")]),
        (
            "the cluster autoscaler", .maybeDeleting,
            [.taint("DeletionCandidateOfClusterAutoscaler", "1700000000", .preferNoSchedule)]
        ),
        ("Karpenter", .deleting, [.taint("karpenter.sh/disruption", "disrupting")]),
        ("Karpenter", .deleting, [.taint("karpenter.sh/disrupted")]),
        ("Deckhouse", .working, [.annotation("update.node.deckhouse.io/approved")]),
        ("Deckhouse", .working, [.annotation("update.node.deckhouse.io/drained")]),
        (
            "the NVIDIA network operator", .working,
            [.label("nvidia.com/ofed-driver-upgrade-state", "pod-restart-required")]
        ),
        ("the AMD GPU operator", .working, [.taint("amd-gpu-driver-upgrade", "true")]),
        ("the maintenance-controller", .working, [.label("cloud.sap/maintenance-state", "in-maintenance")]),
        (
            "the self node remediation operator", .working,
            [.taint("remediation.medik8s.io/self-node-remediation", "", .noExecute)]
        ),
        ("AKS", .working, [.taint("remediator.kubernetes.azure.com/unschedulable")]),
        (
            "the AWS node termination handler", .working,
            [.label("\(aws)/action", "UncordonAfterReboot"), .taint("\(aws)/scheduled-maintenance")]
        ),
        ("NVSentinel", .working, [.label("dgxc.nvidia.com/nvsentinel-state", "draining")]),
        ("Draino", .working, [.condition("DrainScheduled")]),
        ("CAST AI", .deleting, [.label("autoscaling.cast.ai/draining", "rebalancing")]),
        ("CAST AI", .deleting, [.taint("autoscaling.cast.ai/draining", "true")]),
        (
            "the machine-controller-manager", .maybeDeleting,
            [.taint("deployment.machine.sapcloud.io/prefer-no-schedule", "", .preferNoSchedule)]
        ),
    ]

    @Test(arguments: activeMarkers)
    func `markers on a node identify the tool that maintains it`(
        name: String,
        stage: NodeMaintenanceByOthers.State,
        markers: [NodeMarker]
    ) {
        #expect(work(markers)?.agent == name)
        #expect(work(markers)?.state == stage)
    }

    static let inactiveMarkers: [[NodeMarker]] = [
        [openShift("state", "Done"), openShift("desiredConfig", "a"), openShift("currentConfig", "a")],
        [.annotation("weave.works/kured-most-recent-reboot-needed", "2026-12-01T00:00:00Z")],
        [.label("nvidia.com/gpu-driver-upgrade-state", "upgrade-done")], [.taint("gpu")],
        [.annotation("update.node.deckhouse.io/waiting-for-approval")],
        [.label("nvidia.com/ofed-driver-upgrade-state", "upgrade-required")],
        [.label("cloud.sap/maintenance-state", "operational")], [.label("provisioner.cast.ai/managed-by", "cast.ai")],
    ]

    @Test(arguments: inactiveMarkers)
    func `finished or not yet started work is not external maintenance`(markers: [NodeMarker]) {
        #expect(work(markers) == nil)
    }

    @Test func `kured locks and upgrade pods also indicate external maintenance`() {
        var kured = Workload(id: WorkloadID(kind: "DaemonSet", namespace: "kube-system", name: "kured"))
        kured.lockedNodes = ["a"]
        let upgrade = Pod(
            id: PodID(namespace: "system-upgrade", name: "apply-plan-on-b"),
            labels: ["upgrade.cattle.io/plan": "plan"],
            node: "b"
        )
        let nodes = ["a", "b", "c"].map { Node(name: $0, allocatable: .zero) }
        let work = Cluster(nodes: nodes, pods: [upgrade], workloads: [kured]).externalMaintenance
        #expect(work.mapValues(\.agent) == ["a": "kured", "b": "the system-upgrade-controller"])
    }
}
