extension ExternalMaintenance {
    /// What operators, autoscalers and clouds write on nodes, by their sources and manuals.
    ///
    /// The first one on a node counts, so those that leave a doubt come last.
    static let markers: [NodeMarker] = updates + drivers + repairs + deletions + possibleDeletions

    /// Who marks a node first, and waits for a lock before it begins.
    static let lockingAgent = "kured"

    /// Systems and their settings are updated, and nodes come back.
    private static let updates: [NodeMarker] = [
        NodeMarker(
            .annotation,
            "machineconfiguration.openshift.io/state",
            by: "the machine-config operator",
            idleValues: ["Done", ""]
        ),
        NodeMarker(.annotation, "weave.works/kured-reboot-in-progress", by: lockingAgent),
        NodeMarker(
            .annotation,
            "flatcar-linux-update.v1.flatcar-linux.net/reboot-in-progress",
            by: "the Flatcar update operator",
            idleValues: ["false", ""]
        ),
        NodeMarker(
            .annotation,
            "container-linux-update.v1.coreos.com/reboot-in-progress",
            by: "the Container Linux update operator",
            idleValues: ["false", ""]
        ),
        // A node that only waits for its turn has `waiting-for-approval`.
        NodeMarker(.annotation, "update.node.deckhouse.io/approved", by: "Deckhouse"),
        NodeMarker(.annotation, "update.node.deckhouse.io/disruption-approved", by: "Deckhouse"),
        NodeMarker(.annotation, "update.node.deckhouse.io/drain", by: "Deckhouse"),
        NodeMarker(
            .annotation,
            "harvesterhci.io/maintain-status",
            by: "Harvester's maintenance mode",
            idleValues: [""]
        ),
        NodeMarker(.annotation, "harvesterhci.io/drain-requested", by: "Harvester's maintenance mode"),
        // `talosctl upgrade` and `talosctl reboot` cordon the node, and give it back afterwards.
        NodeMarker(.annotation, "talos.dev/cordoned", by: "Talos", idleValues: ["false", ""]),
        NodeMarker(.annotation, "skyhook.nvidia.com/cordon_", by: "Skyhook"),
        NodeMarker(
            .annotation,
            "baremetal.cluster.gke.io/maintenance",
            by: "Google Distributed Cloud",
            idleValues: ["false"]
        ),
        NodeMarker(.label, "node.machine.sapcloud.io/selected-for-update", by: "the machine-controller-manager"),
        NodeMarker(
            .label,
            "cloud.sap/maintenance-state",
            by: "the maintenance-controller",
            idleValues: ["operational", "maintenance-required", ""]
        ),
    ]

    /// Drivers are loaded again, for which pods have to leave.
    private static let drivers: [NodeMarker] = [
        NodeMarker(
            .annotation,
            "sriovnetwork.openshift.io/current-state",
            by: "the SR-IOV network operator",
            idleValues: ["Idle", ""]
        ),
        // Its name in earlier releases.
        NodeMarker(
            .annotation,
            "sriovnetwork.openshift.io/state",
            by: "the SR-IOV network operator",
            idleValues: ["Idle", ""]
        ),
        NodeMarker(.label, "nvidia.com/gpu-driver-upgrade-state", by: "the GPU operator", idleValues: upToDate),
        NodeMarker(
            .label,
            "nvidia.com/ofed-driver-upgrade-state",
            by: "the NVIDIA network operator",
            idleValues: upToDate
        ),
        NodeMarker(.taint, "amd-gpu-driver-upgrade", by: "the AMD GPU operator"),
    ]

    private static let upToDate: Set<String> = ["upgrade-done", "upgrade-required", "unknown", ""]

    /// Somebody looks after the machine.
    private static let repairs: [NodeMarker] = [
        // What Kubernetes 1.37 and later have for it (KEP-5683).
        NodeMarker(.condition, "MaintenanceInProgress", by: "somebody"),
        NodeMarker(.condition, "DrainInProgress", by: "somebody"),
        NodeMarker(.condition, "Drained", by: "somebody"),
        NodeMarker(.condition, "DrainScheduled", by: "Draino"),
        NodeMarker(.taint, "medik8s.io/", by: "the node maintenance operator"),
        NodeMarker(.taint, "kubevirt.io/drain", by: "the node maintenance operator"),
        NodeMarker(.taint, "remediation.medik8s.io/", by: "the self node remediation operator"),
        NodeMarker(.label, "dgxc.nvidia.com/nvsentinel-state", by: "NVSentinel"),
        NodeMarker(.taint, "remediator.kubernetes.azure.com/unschedulable", by: "AKS"),
        NodeMarker(.taint, "remediator.aks.microsoft.com/unschedulable", by: "AKS"),
        NodeMarker(.label, "cloud.google.com/active-node-maintenance", by: "Google Cloud"),
        // Before an event that only reboots the machine.
        NodeMarker(.label, "aws-node-termination-handler/action", by: "the AWS node termination handler"),
    ]

    private static let deletions: [NodeMarker] = [
        // Gardener's machine-controller-manager, on a node whose machine it is about to delete.
        NodeMarker(.condition, "Terminating", by: "the machine-controller-manager", .deleting),
        NodeMarker(.taint, "ToBeDeletedByClusterAutoscaler", by: "the cluster autoscaler", .deleting),
        // `disruption` up to Karpenter 0.37, then `disrupted`.
        NodeMarker(.taint, "karpenter.sh/disrupt", by: "Karpenter", .deleting),
        NodeMarker(.taint, "autoscaling.cast.ai/draining", by: "CAST AI", .deleting),
        NodeMarker(.label, "autoscaling.cast.ai/draining", by: "CAST AI", .deleting),
        NodeMarker(.taint, "atlassian.com/escalator", by: "Escalator", .deleting),
        NodeMarker(.label, "cyclops.atlassian.com/terminate", by: "Cyclops", .deleting),
        NodeMarker(
            .annotation,
            "rollingupgrade.keikoproj.io/early-cordoned-by",
            by: "Keiko's upgrade-manager",
            .deleting
        ),
        NodeMarker(.taint, "aws-node-termination-handler/", by: "the AWS node termination handler", .deleting),
        NodeMarker(.taint, "cloud.google.com/impending-node-termination", by: "Google Cloud", .deleting),
        NodeMarker(.taint, "kops.k8s.io/scheduled-for-update", by: "kops", .deleting),
    ]

    /// Nodes whose turn comes later, or never.
    private static let possibleDeletions: [NodeMarker] = [
        NodeMarker(.taint, "DeletionCandidateOfClusterAutoscaler", by: "the cluster autoscaler", .maybeDeleting),
        NodeMarker(.taint, "node.cluster.x-k8s.io/outdated-revision", by: "Cluster API", .maybeDeleting),
        NodeMarker(
            .taint,
            "deployment.machine.sapcloud.io/prefer-no-schedule",
            by: "the machine-controller-manager",
            .maybeDeleting
        ),
        NodeMarker(.taint, "decommission-pending", by: "the cluster-lifecycle-manager", .maybeDeleting),
    ]
}
