extension ForeignWork {
    /// What operators, autoscalers and clouds write on nodes, by their sources and manuals.
    ///
    /// The first one on a node counts, so those that leave a doubt come last.
    static let signs: [Sign] = updates + drivers + repairs + deletions + doubts

    /// Who marks a node first, and waits for a lock before it begins.
    static let lockingWorker = "kured"

    /// Systems and their settings are updated, and nodes come back.
    private static let updates: [Sign] = [
        Sign(
            .annotation,
            "machineconfiguration.openshift.io/state",
            by: "the machine-config operator",
            idle: ["Done", ""]
        ),
        Sign(.annotation, "weave.works/kured-reboot-in-progress", by: lockingWorker),
        Sign(
            .annotation,
            "flatcar-linux-update.v1.flatcar-linux.net/reboot-in-progress",
            by: "the Flatcar update operator",
            idle: ["false", ""]
        ),
        Sign(
            .annotation,
            "container-linux-update.v1.coreos.com/reboot-in-progress",
            by: "the Container Linux update operator",
            idle: ["false", ""]
        ),
        // A node that only waits for its turn has `waiting-for-approval`.
        Sign(.annotation, "update.node.deckhouse.io/approved", by: "Deckhouse"),
        Sign(.annotation, "update.node.deckhouse.io/disruption-approved", by: "Deckhouse"),
        Sign(.annotation, "update.node.deckhouse.io/drain", by: "Deckhouse"),
        Sign(.annotation, "harvesterhci.io/maintain-status", by: "Harvester's maintenance mode", idle: [""]),
        Sign(.annotation, "harvesterhci.io/drain-requested", by: "Harvester's maintenance mode"),
        // `talosctl upgrade` and `talosctl reboot` cordon the node, and give it back afterwards.
        Sign(.annotation, "talos.dev/cordoned", by: "Talos", idle: ["false", ""]),
        Sign(.annotation, "skyhook.nvidia.com/cordon_", by: "Skyhook"),
        Sign(.annotation, "baremetal.cluster.gke.io/maintenance", by: "Google Distributed Cloud", idle: ["false"]),
        Sign(.label, "node.machine.sapcloud.io/selected-for-update", by: "the machine-controller-manager"),
        Sign(
            .label,
            "cloud.sap/maintenance-state",
            by: "the maintenance-controller",
            idle: ["operational", "maintenance-required", ""]
        ),
    ]

    /// Drivers are loaded again, for which pods have to leave.
    private static let drivers: [Sign] = [
        Sign(
            .annotation,
            "sriovnetwork.openshift.io/current-state",
            by: "the SR-IOV network operator",
            idle: ["Idle", ""]
        ),
        // Its name in earlier releases.
        Sign(.annotation, "sriovnetwork.openshift.io/state", by: "the SR-IOV network operator", idle: ["Idle", ""]),
        Sign(.label, "nvidia.com/gpu-driver-upgrade-state", by: "the GPU operator", idle: upToDate),
        Sign(.label, "nvidia.com/ofed-driver-upgrade-state", by: "the NVIDIA network operator", idle: upToDate),
        Sign(.taint, "amd-gpu-driver-upgrade", by: "the AMD GPU operator"),
    ]

    private static let upToDate: Set<String> = ["upgrade-done", "upgrade-required", "unknown", ""]

    /// Somebody looks after the machine.
    private static let repairs: [Sign] = [
        // What Kubernetes 1.37 and later have for it (KEP-5683).
        Sign(.condition, "MaintenanceInProgress", by: "somebody"),
        Sign(.condition, "DrainInProgress", by: "somebody"),
        Sign(.condition, "Drained", by: "somebody"),
        Sign(.condition, "DrainScheduled", by: "Draino"),
        Sign(.taint, "medik8s.io/", by: "the node maintenance operator"),
        Sign(.taint, "kubevirt.io/drain", by: "the node maintenance operator"),
        Sign(.taint, "remediation.medik8s.io/", by: "the self node remediation operator"),
        Sign(.label, "dgxc.nvidia.com/nvsentinel-state", by: "NVSentinel"),
        Sign(.taint, "remediator.kubernetes.azure.com/unschedulable", by: "AKS"),
        Sign(.taint, "remediator.aks.microsoft.com/unschedulable", by: "AKS"),
        Sign(.label, "cloud.google.com/active-node-maintenance", by: "Google Cloud"),
        // Before an event that only reboots the machine.
        Sign(.label, "aws-node-termination-handler/action", by: "the AWS node termination handler"),
    ]

    private static let deletions: [Sign] = [
        // Gardener's machine-controller-manager, on a node whose machine it is about to delete.
        Sign(.condition, "Terminating", by: "the machine-controller-manager", .deleting),
        Sign(.taint, "ToBeDeletedByClusterAutoscaler", by: "the cluster autoscaler", .deleting),
        // `disruption` up to Karpenter 0.37, then `disrupted`.
        Sign(.taint, "karpenter.sh/disrupt", by: "Karpenter", .deleting),
        Sign(.taint, "autoscaling.cast.ai/draining", by: "CAST AI", .deleting),
        Sign(.label, "autoscaling.cast.ai/draining", by: "CAST AI", .deleting),
        Sign(.taint, "atlassian.com/escalator", by: "Escalator", .deleting),
        Sign(.label, "cyclops.atlassian.com/terminate", by: "Cyclops", .deleting),
        Sign(.annotation, "rollingupgrade.keikoproj.io/early-cordoned-by", by: "Keiko's upgrade-manager", .deleting),
        Sign(.taint, "aws-node-termination-handler/", by: "the AWS node termination handler", .deleting),
        Sign(.taint, "cloud.google.com/impending-node-termination", by: "Google Cloud", .deleting),
        Sign(.taint, "kops.k8s.io/scheduled-for-update", by: "kops", .deleting),
    ]

    /// Nodes whose turn comes later, or never.
    private static let doubts: [Sign] = [
        Sign(.taint, "DeletionCandidateOfClusterAutoscaler", by: "the cluster autoscaler", .maybeDeleting),
        Sign(.taint, "node.cluster.x-k8s.io/outdated-revision", by: "Cluster API", .maybeDeleting),
        Sign(
            .taint,
            "deployment.machine.sapcloud.io/prefer-no-schedule",
            by: "the machine-controller-manager",
            .maybeDeleting
        ),
        Sign(.taint, "decommission-pending", by: "the cluster-lifecycle-manager", .maybeDeleting),
    ]
}
