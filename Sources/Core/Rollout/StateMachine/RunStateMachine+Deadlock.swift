import ClusterModel
import Planning

/// Handles unschedulable pods that only fit on a node that the run has cordoned.
extension RunStateMachine {
    /// How long the run waits for an unschedulable pod before it uncordons a node. Capacity might become free in the
    /// meantime.
    static let deadlockTimeout: Duration = .seconds(60)
    /// The maximum number of uncordons to make room for an unschedulable pod. If they do not help, capacity is probably
    /// not the problem.
    private static let maxDeadlockUncordons = 5

    /// Breaks a deadlock: PDBs block all drains until a Pending pod starts, but no schedulable node has room for that
    /// pod. Uncordons one of the draining nodes, so that the pod can start on it.
    mutating func uncordonBlockedNode(in wave: Wave, _ cluster: WatchedClusterCache) -> Decision {
        let out = wave.nodes.filter { nodes[$0]?.isCordoned == true && nodes[$0]?.phase != .skipped }
        let isBlocked = !out.isEmpty && out.allSatisfy { waitsForBudgets($0) }
        guard isBlocked, session.deadlockUncordons < Self.maxDeadlockUncordons, let pod = unschedulablePod(cluster)
        else {
            session.deadlockedSince = nil
            return .idle
        }
        let began = session.deadlockedSince ?? now
        session.deadlockedSince = began
        let due = session.watchGaps.deadline(for: Self.deadlockTimeout, since: began)
        if now < due {
            return .wait(Wait("\(pod.id) has to get a node", since: began, deadline: nil, recheckAt: [due]))
        }
        guard let node = out.last(where: { !hasEffectInFlight($0) && hasCapacity($0, for: pod, cluster) }) else {
            return .idle
        }
        session.deadlockedSince = nil
        session.deadlockUncordons += 1
        // Give the scheduler time to place the pod before the node is cordoned again.
        session.nextValidationAt = max(session.nextValidationAt, now + .seconds(10))
        return Decision(effects: [.uncordon(node: node)])
    }

    private func waitsForBudgets(_ node: String) -> Bool {
        nodes[node].map { [.admitted, .draining].contains($0.phase) && $0.leaving.isEmpty && $0.isUntouched } ?? false
    }

    /// Returns a Pending pod without a node, from a workload that lacks healthy pods.
    private func unschedulablePod(_ cluster: WatchedClusterCache) -> Pod? {
        let missing = Set(shortfalls(in: cluster, nodesAreOut: true).map(\.workload))
        return cluster.pods(on: "").first { pod in
            pod.phase == .pending && !pod.terminating && pod.workload.map(missing.contains) == true
        }
    }

    private func hasCapacity(_ node: String, for pod: Pod, _ cluster: WatchedClusterCache) -> Bool {
        guard let liveNode = cluster.node(node) else { return false }
        let requested = cluster.pods(on: node).filter { !$0.isFinished }.reduce(ResourceAmounts.zero) {
            $0 + $1.requests
        }
        return (liveNode.allocatable - requested).covers(pod.requests)
    }
}
