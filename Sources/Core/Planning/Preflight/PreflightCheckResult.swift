import ClusterModel

/// The result of one preflight check, before waivers are applied.
struct PreflightCheckResult {
    /// The outage of a workload whose pod waits for its node because of a waiver.
    struct WaivedOutage {
        var pod: PodID
        var workload: WorkloadID
        var duration: LocalizableMessage
    }

    /// These findings go into the plan unchanged. No waiver applies to them.
    var findings: [Finding] = []
    var obstacles: [DrainObstacle] = []
    /// Nodes to skip regardless of waivers. A finding must give the reason.
    var blockedNodes: [Int] = []
    /// Nodes that are not part of the maintenance at all. Later checks ignore them.
    var ignoredNodes: Set<Int> = []
    /// Pods that fit on no other node, and may stay Pending until their own node is back.
    var podsWaitingForNode: Set<Int> = []
    /// Waivers that the plan depends on, in addition to the waivers that match `obstacles`.
    var usedWaivers: Set<Waiver> = []
    /// The runner adds each outage to the pod's warnings about waived obstacles.
    var waivedOutages: [WaivedOutage] = []
    /// The runner removes the `single-replica` findings of these pods, because this check explains their outage better.
    var podsWithExplainedOutage: Set<PodID> = []

    mutating func add(_ finding: Finding) { findings.append(finding) }

    mutating func add(_ obstacle: DrainObstacle) { obstacles.append(obstacle) }

    /// Skips nodes that must not be upgraded before the given control-plane nodes.
    ///
    /// - Parameter controlPlane: The message names the first of these nodes. If there is none, no node is skipped.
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
