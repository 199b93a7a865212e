import ClusterModel

/// The control for a node on which a pod fails: whether that pod's successor works on a node without maintenance.
enum WorkloadControl {
    enum Outcome {
        /// The successor has not started yet.
        case open(until: Instant)
        /// It works on another node, or no other node can take it.
        case blamesNode
        case clearsNode(events: [RunEvent])
    }

    private static let maxClearances = 2

    /// - Parameters:
    ///   - start: when the last pod was evicted, or else when the node became a suspect.
    ///   - hasFailingPods: true while such pods are still on the node.
    static func outcome(
        for node: String,
        _ progress: NodeProgress,
        since start: Instant,
        hasFailingPods: Bool,
        in run: RunView
    ) -> Outcome {
        let end = start + min(NodeIsolation.isolationTimeout, run.spec.timeouts.recover) / 2
        guard let workload = progress.failedWorkload, let cluster = run.cluster else {
            return hasFailingPods && run.now < end ? .open(until: end) : .blamesNode
        }
        let untouched = run.comparison.untouchedPods
        if let other = untouched.failingNode(of: workload, at: run.now) {
            return clearance(of: node, because: workload, failsOn: other, in: run)
        }
        if let other = run.comparison.podTraits.otherNodeWithSameGap(as: node) {
            return clearance(of: node, because: workload, failsOn: other, mayRepeat: false, in: run)
        }
        if hasFailingPods { return run.now < end ? .open(until: end) : .blamesNode }
        if let successor = unreachedSuccessor(of: workload, from: node, since: progress.phaseStartedAt, in: run) {
            let due = min(end, successor.since + FailingPods.connectionTimeout)
            guard case .unreachable(_, let mayOpenLater) = successor.state, run.now >= (mayOpenLater ? end : due)
            else { return run.now < end ? .open(until: run.now < due ? due : end) : .blamesNode }
            return clearance(of: node, because: workload, failsOn: successor.node, in: run)
        }
        guard run.shortfall(of: workload, in: cluster, nodesAreOut: true) != nil else { return .blamesNode }
        guard progress.isSuspected, untouched.lastStarts[workload].map({ $0 < progress.phaseStartedAt }) ?? true else {
            return run.now < end ? .open(until: end) : .blamesNode
        }
        if let other = untouched.notReadyNode(of: workload) {
            let latest = start + run.spec.timeouts.recover
            return run.now < latest
                ? .open(until: latest) : clearance(of: node, because: workload, failsOn: other, in: run)
        }
        let successors = run.comparison.maintainedPods.entries.values.filter {
            $0.workload == workload && $0.node != node && $0.since >= progress.phaseStartedAt
                && ($0.pod.hasKubeletError || run.now >= end)
        }
        if let other = successors.map(\.node).min() {
            return clearance(of: node, because: workload, failsOn: other, in: run)
        }
        return run.now < end ? .open(until: end) : .blamesNode
    }

    /// True for the successor of a pod that had no replica to compare with. Ready alone does not show that it serves.
    static func mustReach(_ pod: Pod, in run: RunView) -> Bool {
        guard pod.isHealthy, run.spec.podCheck?.checksConnections == true, let workload = pod.workload,
            let suspect = run.recorded.suspectedNode.flatMap({ run.nodes[$0] }), suspect.isSuspected
        else { return false }
        return suspect.failedWorkload == workload && run.recorded.baseline?.workloads[workload] != nil
            && run.cluster?.expectedPods(of: workload) == 1
    }

    private static func unreachedSuccessor(
        of workload: WorkloadID,
        from node: String,
        since start: Instant,
        in run: RunView
    ) -> MaintainedPodTracker.Entry? {
        run.comparison.maintainedPods.entries.values.filter {
            $0.workload == workload && $0.node != node && $0.since >= start && $0.state != .notReady
        }.min { $0.pod.id < $1.pod.id }
    }

    /// A successor on another maintained node proves nothing, and makes that node the next suspect. The run halts
    /// before this repeats without end.
    private static func clearance(
        of node: String,
        because workload: WorkloadID,
        failsOn other: String,
        mayRepeat: Bool = true,
        in run: RunView
    ) -> Outcome {
        guard run.hasHadSteps(other) else {
            let reason: LocalizableMessage =
                "new pods of \(workload) also fail on \(other), which this run has not touched"
            return .clearsNode(events: [.nodeCleared(node: node, reason: reason)])
        }
        let reason: LocalizableMessage =
            "new pods of \(workload) also fail on \(other); this run has changed that node too, so maintenance may be the cause"
        let halts = !mayRepeat || run.recorded.clearances >= Self.maxClearances
        return .clearsNode(
            events: [.nodeCleared(node: node, reason: reason)] + (halts ? [.drifted(reason: reason)] : [])
        )
    }
}
