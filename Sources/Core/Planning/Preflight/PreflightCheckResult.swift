import ClusterModel

/// The result of one preflight check. The user's waivers (accepted findings) are not yet applied to it.
struct PreflightCheckResult {
    /// A workload outage that the user has accepted with a waiver. The workload's pod stays Pending until its own node
    /// is back.
    struct WaivedOutage {
        var pod: PodID
        var workload: WorkloadID
        var duration: LocalizableMessage
    }

    /// The findings that go into the plan unchanged. In contrast to `obstacles`, they are not matched against the
    /// user's waivers (accepted findings).
    var findings: [Finding] = []
    var obstacles: [DrainObstacle] = []
    /// The nodes that must not be drained. The user cannot override this by accepting findings. For each node, a
    /// finding must tell the user the reason.
    var blockedNodes: [Int] = []
    /// Nodes that are not part of the maintenance at all. Later checks ignore them.
    var ignoredNodes: Set<Int> = []
    /// Pods that fit on no other node, and may stay Pending until their own node is back.
    var podsWaitingForNode: Set<Int> = []
    /// The waivers that this check has used. A waiver is the user's acceptance of a finding. Listing a waiver here
    /// prevents a warning that it is unused. A waiver need not be listed if it matches an entry of `obstacles`.
    var usedWaivers: Set<Waiver> = []
    /// The workload outages that the user has accepted with a waiver. In each outage, a pod stays Pending until its own
    /// node is back. `PreflightRunner` adds each outage to the existing warnings about that pod.
    var waivedOutages: [WaivedOutage] = []
    /// The pods whose outage this check explains in detail. `PreflightRunner` removes the less detailed
    /// `single-replica` findings of these pods.
    var podsWithExplainedOutage: Set<PodID> = []

    mutating func add(_ finding: Finding) { findings.append(finding) }

    mutating func add(_ obstacle: DrainObstacle) { obstacles.append(obstacle) }

    /// Blocks `nodes`, because they must wait for control-plane nodes that cannot be upgraded.
    ///
    /// - Parameter controlPlane: The control-plane nodes that cannot be upgraded. The message names the first of them.
    ///   If the list is empty, no node is blocked.
    mutating func holdBack(_ nodes: [Int], for controlPlane: [Int], in context: PreflightContext) {
        guard let first = controlPlane.first else { return }
        for node in nodes {
            var finding = Finding(
                rule: .controlPlaneFirst,
                severity: .obstacle,
                node: context.nodeName(node),
                message:
                    "\(context.nodeName(node)) waits: control-plane node \(context.nodeName(first)) cannot be upgraded yet",
                fix: "remove the obstacles of \(context.nodeName(first)) first"
            )
            finding.waitsFor = controlPlane.map(context.nodeName)
            add(finding)
            blockedNodes.append(node)
        }
    }
}
