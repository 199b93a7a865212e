extension NodeMaintenanceByOthers {
    /// The labels, annotations, taints and conditions which show that another tool is working on a node. They come from
    /// the source code and manuals of these tools.
    ///
    /// The first match wins, so the weakest signs come last.
    static let markers: [MaintenanceIndicator] = updates + drivers + repairs + deletions + possibleDeletions

    /// kured, the Kubernetes reboot daemon, needs special handling. It annotates a node before it has the reboot lock.
    static let kuredName = "kured"

    /// The signs of an OS or configuration update. The node returns to service afterwards.
    private static let updates: [MaintenanceIndicator] = [
        MaintenanceIndicator(
            .annotation,
            "machineconfiguration.openshift.io/state",
            by: "the machine-config operator",
            idleValues: ["Done", ""]
        ),
        MaintenanceIndicator(.annotation, "weave.works/kured-reboot-in-progress", by: kuredName),
        MaintenanceIndicator(
            .annotation,
            "flatcar-linux-update.v1.flatcar-linux.net/reboot-in-progress",
            by: "the Flatcar update operator",
            idleValues: ["false", ""]
        ),
        MaintenanceIndicator(
            .annotation,
            "container-linux-update.v1.coreos.com/reboot-in-progress",
            by: "the Container Linux update operator",
            idleValues: ["false", ""]
        ),
        // Deckhouse sets this annotation once a node's update is approved. An update that still waits for approval is
        // not maintenance.
        MaintenanceIndicator(.annotation, "update.node.deckhouse.io/approved", by: "Deckhouse"),
        MaintenanceIndicator(.annotation, "update.node.deckhouse.io/disruption-approved", by: "Deckhouse"),
        MaintenanceIndicator(.annotation, "update.node.deckhouse.io/drain", by: "Deckhouse"),
        MaintenanceIndicator(
            .annotation,
            "harvesterhci.io/maintain-status",
            by: "Harvester's maintenance mode",
            idleValues: [""]
        ),
        MaintenanceIndicator(.annotation, "harvesterhci.io/drain-requested", by: "Harvester's maintenance mode"),
        // `talosctl upgrade` and `talosctl reboot` cordon the node, and uncordon it afterwards.
        MaintenanceIndicator(.annotation, "talos.dev/cordoned", by: "Talos", idleValues: ["false", ""]),
        MaintenanceIndicator(.annotation, "skyhook.nvidia.com/cordon_", by: "Skyhook"),
        MaintenanceIndicator(
            .annotation,
            "baremetal.cluster.gke.io/maintenance",
            by: "Google Distributed Cloud",
            idleValues: ["false"]
        ),
        MaintenanceIndicator(
            .label,
            "node.machine.sapcloud.io/selected-for-update",
            by: "the machine-controller-manager"
        ),
        MaintenanceIndicator(
            .label,
            "cloud.sap/maintenance-state",
            by: "the maintenance-controller",
            idleValues: ["operational", "maintenance-required", ""]
        ),
    ]

    /// The signs that a tool is reloading a device driver, which evicts pods.
    private static let drivers: [MaintenanceIndicator] = [
        MaintenanceIndicator(
            .annotation,
            "sriovnetwork.openshift.io/current-state",
            by: "the SR-IOV network operator",
            idleValues: ["Idle", ""]
        ),
        // The name that earlier releases of the SR-IOV network operator used for their state annotation.
        MaintenanceIndicator(
            .annotation,
            "sriovnetwork.openshift.io/state",
            by: "the SR-IOV network operator",
            idleValues: ["Idle", ""]
        ),
        MaintenanceIndicator(
            .label,
            "nvidia.com/gpu-driver-upgrade-state",
            by: "the GPU operator",
            idleValues: upToDate
        ),
        MaintenanceIndicator(
            .label,
            "nvidia.com/ofed-driver-upgrade-state",
            by: "the NVIDIA network operator",
            idleValues: upToDate
        ),
        MaintenanceIndicator(.taint, "amd-gpu-driver-upgrade", by: "the AMD GPU operator"),
    ]

    /// The labels with which tools queue a node for their own maintenance, and the value that says so.
    package static let queueLabels: [(agent: String, key: String, value: String)] = markers.compactMap { marker in
        let value = marker.idleValues.first { $0.hasSuffix("-required") }
        return marker.kind == .label ? value.map { (marker.agent, marker.key, $0) } : nil
    }

    private static let upToDate: Set<String> = ["upgrade-done", "upgrade-required", "unknown", ""]

    /// The signs of a machine repair or of general maintenance.
    private static let repairs: [MaintenanceIndicator] = [
        // The standard node conditions with which any tool can announce maintenance, in Kubernetes 1.37 and later
        // (KEP-5683).
        MaintenanceIndicator(.condition, "MaintenanceInProgress", by: "somebody"),
        MaintenanceIndicator(.condition, "DrainInProgress", by: "somebody"),
        MaintenanceIndicator(.condition, "Drained", by: "somebody"),
        MaintenanceIndicator(.condition, "DrainScheduled", by: "Draino"),
        MaintenanceIndicator(.taint, "medik8s.io/", by: "the node maintenance operator"),
        MaintenanceIndicator(.taint, "kubevirt.io/drain", by: "the node maintenance operator"),
        MaintenanceIndicator(.taint, "remediation.medik8s.io/", by: "the self node remediation operator"),
        MaintenanceIndicator(.label, "dgxc.nvidia.com/nvsentinel-state", by: "NVSentinel"),
        MaintenanceIndicator(.taint, "remediator.kubernetes.azure.com/unschedulable", by: "AKS"),
        MaintenanceIndicator(.taint, "remediator.aks.microsoft.com/unschedulable", by: "AKS"),
        MaintenanceIndicator(.label, "cloud.google.com/active-node-maintenance", by: "Google Cloud"),
        // This label is set before an AWS event that reboots the machine, but does not terminate it.
        MaintenanceIndicator(.label, "aws-node-termination-handler/action", by: "the AWS node termination handler"),
    ]

    private static let deletions: [MaintenanceIndicator] = [
        // Gardener's machine-controller-manager sets this condition on a node whose machine it is about to delete.
        MaintenanceIndicator(.condition, "Terminating", by: "the machine-controller-manager", .deleting),
        MaintenanceIndicator(.taint, "ToBeDeletedByClusterAutoscaler", by: "the cluster autoscaler", .deleting),
        // This prefix matches both of Karpenter's taints: `karpenter.sh/disruption` up to version 0.37, and
        // `karpenter.sh/disrupted` later.
        MaintenanceIndicator(.taint, "karpenter.sh/disrupt", by: "Karpenter", .deleting),
        MaintenanceIndicator(.taint, "autoscaling.cast.ai/draining", by: "CAST AI", .deleting),
        MaintenanceIndicator(.label, "autoscaling.cast.ai/draining", by: "CAST AI", .deleting),
        MaintenanceIndicator(.taint, "atlassian.com/escalator", by: "Escalator", .deleting),
        MaintenanceIndicator(.label, "cyclops.atlassian.com/terminate", by: "Cyclops", .deleting),
        MaintenanceIndicator(
            .annotation,
            "rollingupgrade.keikoproj.io/early-cordoned-by",
            by: "Keiko's upgrade-manager",
            .deleting
        ),
        MaintenanceIndicator(
            .taint,
            "aws-node-termination-handler/",
            by: "the AWS node termination handler",
            .deleting
        ),
        MaintenanceIndicator(.taint, "cloud.google.com/impending-node-termination", by: "Google Cloud", .deleting),
        MaintenanceIndicator(.taint, "kops.k8s.io/scheduled-for-update", by: "kops", .deleting),
    ]

    /// The signs that a tool might delete the node later.
    private static let possibleDeletions: [MaintenanceIndicator] = [
        MaintenanceIndicator(
            .taint,
            "DeletionCandidateOfClusterAutoscaler",
            by: "the cluster autoscaler",
            .maybeDeleting
        ),
        MaintenanceIndicator(.taint, "node.cluster.x-k8s.io/outdated-revision", by: "Cluster API", .maybeDeleting),
        MaintenanceIndicator(
            .taint,
            "deployment.machine.sapcloud.io/prefer-no-schedule",
            by: "the machine-controller-manager",
            .maybeDeleting
        ),
        MaintenanceIndicator(.taint, "decommission-pending", by: "the cluster-lifecycle-manager", .maybeDeleting),
    ]
}
