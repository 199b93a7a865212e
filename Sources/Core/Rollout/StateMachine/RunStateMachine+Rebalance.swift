package import ClusterModel
import Planning

/// A pod that is to move to an emptier node.
package struct PodRelocation: Hashable, Sendable, Codable {
    package var pod: PodID
    package var uid: String
    package var node: String
    package var workload: WorkloadID
    /// How many healthy pods its workload had.
    package var healthy: Int
    /// How many of them stood on the node.
    package var onNode: Int
}

/// How far the moves of pods to emptier nodes are.
struct RebalanceProgress: Sendable {
    /// The one at work; the next follows once its workload is whole again.
    var relocation: PodRelocation?
    /// Since when it is at work.
    var since = Instant(milliseconds: 0)
    /// Its eviction was agreed to.
    var isLeaving = false
    var moved = 0
    /// How full the nodes were at first.
    var before: NodeUtilizationRange?
    /// Workloads whose pods cannot leave, or come back to where they were.
    var excludedWorkloads: Set<WorkloadID> = []
    var isOver = false

    mutating func apply(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .relocating(let relocation, let fullness):
            (self.relocation, since, isLeaving) = (relocation, instant, false)
            before = before ?? fullness
        case .evictionAdmitted, .podGone: isLeaving = true
        case .evictionRefused:
            if let relocation { excludedWorkloads.insert(relocation.workload) }
            relocation = nil
        case .relocated(_, let hasLeft):
            if let relocation, !hasLeft { excludedWorkloads.insert(relocation.workload) }
            if hasLeft { moved += 1 }
            relocation = nil
        case .rebalanced: isOver = true
        default: break
        }
    }
}

/// Moving pods to emptier nodes once the last node is back.
extension RunStateMachine {
    /// Nil where no pod is to move any more.
    func rebalance() -> [RunEffect]? {
        guard spec.rebalances, !rebalanceProgress.isOver else { return nil }
        guard let cluster else { return [] }
        guard let relocation = rebalanceProgress.relocation else {
            let isOpen = spec.windows.isAlwaysOpen || spec.windows.closing(after: now) != nil
            return [.rebalance(mayMove: isOpen && !spec.startsNoWave && rebalanceProgress.moved < Rebalancer.maxMoves)]
        }
        if let pod = cluster.pod(relocation.pod), pod.uid == relocation.uid {
            if rebalanceProgress.isLeaving || pod.terminating { return awaitReplacementPod(of: relocation) }
            return [.evict(node: relocation.node, pod: relocation.pod, uid: relocation.uid)]
        }
        let wanted = min(relocation.healthy, cluster.workloads[relocation.workload]?.replicas ?? 0)
        if cluster.availablePods(of: relocation.workload) < wanted { return awaitReplacementPod(of: relocation) }
        let left = cluster.pods(on: relocation.node).count { $0.workload == relocation.workload && !$0.isFinished }
        return [.record(.relocated(pod: relocation.pod, hasLeft: left < relocation.onNode))]
    }

    private func awaitReplacementPod(of relocation: PodRelocation) -> [RunEffect] {
        let limit = max(spec.timeouts.drain, spec.timeouts.recover)
        let deadline = watchGaps.deadline(for: limit, since: rebalanceProgress.since)
        if now <= deadline {
            return [.wake(at: min(deadline, nextAvailability ?? deadline) + .milliseconds(1))]
        }
        let reason = "\(relocation.pod) was to move to an emptier node, and \(relocation.workload) is not whole again"
        return [.record(.halted(reason: "\(reason) after \(DurationFormatter.text(limit))"))]
    }

    /// The answer to ``Effect/rebalance(mayMove:)``; nil while the cluster is not seen.
    package func nextRelocation(mayMove: Bool) -> RunEvent? {
        guard let cluster else { return nil }
        var rebalancing = Rebalancer(
            cluster.snapshot,
            defaultBudget: spec.defaultBudget,
            sparing: rebalanceProgress.excludedWorkloads
        )
        let fullness = rebalancing.utilization
        guard mayMove, let move = rebalancing.next(), let pod = cluster.pod(move.pod), let workload = pod.workload
        else {
            let before = rebalanceProgress.before ?? fullness
            return .rebalanced(RebalanceSummary(pods: rebalanceProgress.moved, before: before, after: fullness))
        }
        let relocation = PodRelocation(
            pod: move.pod,
            uid: pod.uid,
            node: move.from,
            workload: workload,
            healthy: cluster.availablePods(of: workload),
            onNode: cluster.pods(on: move.from).count { $0.workload == workload && !$0.isFinished }
        )
        return .relocating(relocation, fullness)
    }

    /// The pod moves to an emptier node, and its own node stays in service.
    package func isRelocating(_ uid: String) -> Bool { rebalanceProgress.relocation?.uid == uid }
}
