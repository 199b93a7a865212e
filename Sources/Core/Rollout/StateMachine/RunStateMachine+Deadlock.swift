import ClusterModel
import Planning

/// Pods without a place, which only the run's own nodes could give them.
extension RunStateMachine {
    /// So long such a pod waits, as nodes come back and others move.
    static let deadlockTimeout: Duration = .seconds(60)
    /// More often than that it is no matter of room.
    private static let maxDeadlockUncordons = 5

    /// Lets a node that drains go back where nothing else is going on: budgets wait for a pod that has no place, and the
    /// nodes for these budgets.
    mutating func uncordonBlockedNode(in wave: Wave, _ cluster: LiveCluster) -> [RunEffect] {
        let out = wave.nodes.filter { nodes[$0]?.isCordoned == true }
        let isBlocked = !out.isEmpty && out.allSatisfy { waitsForBudgets($0) }
        guard isBlocked, deadlockUncordons < Self.maxDeadlockUncordons, let pod = unschedulablePod(cluster) else {
            blockedSince = nil
            return []
        }
        let began = blockedSince ?? now
        blockedSince = began
        let due = watchGaps.deadline(for: Self.deadlockTimeout, since: began)
        if now < due { return [.wake(at: due)] }
        guard let node = out.last(where: { !hasEffectInFlight($0) && hasCapacity($0, for: pod, cluster) }) else {
            return []
        }
        blockedSince = nil
        deadlockUncordons += 1
        // The scheduler is to have its turn before the node is asked for again.
        proofDue = max(proofDue, now + .seconds(10))
        return [.uncordon(node: node)]
    }

    private func waitsForBudgets(_ node: String) -> Bool {
        nodes[node].map { [.admitted, .draining].contains($0.phase) && $0.leaving.isEmpty && $0.isUntouched } ?? false
    }

    /// Of a workload that misses it.
    private func unschedulablePod(_ cluster: LiveCluster) -> Pod? {
        let missing = Set(shortfalls(in: cluster, nodesAreOut: true).map(\.workload))
        return cluster.pods(on: "").first { pod in
            pod.phase == .pending && !pod.terminating && pod.workload.map(missing.contains) == true
        }
    }

    private func hasCapacity(_ node: String, for pod: Pod, _ cluster: LiveCluster) -> Bool {
        guard let liveNode = cluster.node(node) else { return false }
        let requested = cluster.pods(on: node).filter { !$0.isFinished }.reduce(Resources.zero) { $0 + $1.requests }
        return (liveNode.allocatable - requested).covers(pod.requests)
    }
}
