package import ClusterModel
import PlanModel
import Planning

/// The move of one pod to an emptier node.
package struct PodMoveForRebalancing: Hashable, Sendable, Codable {
    package var pod: PodID
    package var uid: String
    package var node: String
    package var workload: WorkloadID
    /// The number of healthy pods of the workload before the move.
    package var healthy: Int
    /// The number of pods of the workload on the source node before the move.
    package var onNode: Int
}

/// The progress of moving pods to emptier nodes.
struct RebalanceProgress: Sendable {
    /// The pod move that is in progress. The next pod is moved only when the workload of this pod is healthy again.
    var relocation: PodMoveForRebalancing?
    var moveStartedAt = Instant(milliseconds: 0)
    var isEvictionAccepted = false
    var moved = 0
    /// How full the nodes were before the first move.
    var initialUtilization: NodeUtilizationRange?
    /// The workloads whose pods are not moved again: an eviction was refused, or a pod came back to the same node.
    var excludedWorkloads: Set<WorkloadID> = []
    var isOver = false

    mutating func apply(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .relocating(let relocation, let fullness):
            (self.relocation, moveStartedAt, isEvictionAccepted) = (relocation, instant, false)
            initialUtilization = initialUtilization ?? fullness
        case .evictionAdmitted, .podGone: isEvictionAccepted = true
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

/// Moves pods from full nodes to emptier nodes, after the maintenance of all nodes is finished.
package enum Rebalancing {
    /// Returns the next effects of the rebalancing. Nil if no more pods have to move.
    static func rebalance(in run: RunView) -> Decision? {
        guard run.spec.rebalances, !run.recorded.rebalanceProgress.isOver else { return nil }
        guard let cluster = run.cluster else { return .idle }
        guard let relocation = run.recorded.rebalanceProgress.relocation else {
            let isOpen = run.spec.windows.isAlwaysOpen || run.spec.windows.closingTime(after: run.now) != nil
            let mayMove =
                isOpen && !run.spec.onlyFinishesStartedNodes
                && run.recorded.rebalanceProgress.moved < Rebalancer.maxMoves
            return Decision(effects: [.rebalance(mayMove: mayMove)])
        }
        if let pod = cluster.pod(relocation.pod), pod.uid == relocation.uid {
            if run.recorded.rebalanceProgress.isEvictionAccepted || pod.terminating {
                return awaitReplacementPod(of: relocation, in: run)
            }
            return Decision(effects: [.evict(node: relocation.node, pod: relocation.pod, uid: relocation.uid)])
        }
        let wanted = min(relocation.healthy, cluster.workloads[relocation.workload]?.replicas ?? 0)
        if cluster.availablePods(of: relocation.workload) < wanted {
            return awaitReplacementPod(of: relocation, in: run)
        }
        let left = cluster.pods(on: relocation.node).count { $0.workload == relocation.workload && !$0.isFinished }
        return .record(.relocated(pod: relocation.pod, hasLeft: left < relocation.onNode))
    }

    private static func awaitReplacementPod(of relocation: PodMoveForRebalancing, in run: RunView) -> Decision {
        let (limit, since) = (
            max(run.spec.timeouts.drain, run.spec.timeouts.recover), run.recorded.rebalanceProgress.moveStartedAt
        )
        let failure: LocalizableMessage =
            """
            \(relocation.pod) was being moved to a less loaded node, but \(relocation.workload) has still not \
            recovered
            """
        let halt = RunEvent.halted(reason: "\(failure) after \(DurationFormatter.text(limit))")
        let deadline = Wait.Deadline(run.deadline(for: limit, since: since), then: halt)
        return .wait(
            Wait("waiting for \(relocation.pod) to move to a less loaded node", since: since, deadline: deadline)
        )
    }

    /// Chooses the next pod to move to an emptier node, or ends the rebalancing. This is the outcome of
    /// ``RunEffect/rebalance(mayMove:)``. Nil while the watch on the cluster is down.
    package static func nextRelocation(mayMove: Bool, in run: RunView) -> RunEvent? {
        guard let cluster = run.cluster else { return nil }
        var rebalancing = Rebalancer(
            cluster.snapshot,
            defaultBudget: run.spec.defaultBudget,
            sparing: run.recorded.rebalanceProgress.excludedWorkloads
        )
        let fullness = rebalancing.utilization
        guard mayMove, let move = rebalancing.next(), let pod = cluster.pod(move.pod), let workload = pod.workload
        else {
            let before = run.recorded.rebalanceProgress.initialUtilization ?? fullness
            return .rebalanced(
                RebalanceSummary(pods: run.recorded.rebalanceProgress.moved, before: before, after: fullness)
            )
        }
        let relocation = PodMoveForRebalancing(
            pod: move.pod,
            uid: pod.uid,
            node: move.from,
            workload: workload,
            healthy: cluster.availablePods(of: workload),
            onNode: cluster.pods(on: move.from).count { $0.workload == workload && !$0.isFinished }
        )
        return .relocating(relocation, fullness)
    }
}
