import ClusterModel
import PlanModel

/// Handles unschedulable pods that only fit on a node that the run has cordoned.
struct DrainDeadlock: Sendable {
    /// When PDBs began to block all drains for a pod that has no room.
    private var deadlockedSince: Instant?
    private var deadlockUncordons = 0

    /// How long the run waits for an unschedulable pod before it uncordons a node. Capacity might become free in the
    /// meantime.
    static let deadlockTimeout: Duration = .seconds(60)
    /// The maximum number of uncordons to make room for an unschedulable pod. If they do not help, capacity is probably
    /// not the problem.
    private static let maxDeadlockUncordons = 5

    /// Breaks a deadlock: PDBs block all drains until a Pending pod starts, but no schedulable node has room for that
    /// pod. Uncordons one of the draining nodes, so that the pod can start on it.
    mutating func uncordonBlockedNode(in wave: Wave, _ cluster: WatchedClusterCache, _ run: RunView) -> Decision {
        let out = wave.nodes.filter { run.nodes[$0]?.isCordoned == true && run.nodes[$0]?.phase != .skipped }
        let isBlocked = !out.isEmpty && out.allSatisfy { waitsForBudgets($0, in: run) }
        guard isBlocked, deadlockUncordons < Self.maxDeadlockUncordons, let pod = unschedulablePod(cluster, in: run)
        else {
            deadlockedSince = nil
            return .idle
        }
        let began = deadlockedSince ?? run.now
        deadlockedSince = began
        let due = run.deadline(for: Self.deadlockTimeout, since: began)
        if run.now < due {
            return .wait(Wait("waiting for \(pod.id) to be scheduled", since: began, deadline: nil, recheckAt: [due]))
        }
        guard let node = out.last(where: { !run.hasEffectInFlight($0) && hasCapacity($0, for: pod, cluster) }) else {
            return .idle
        }
        deadlockedSince = nil
        deadlockUncordons += 1

        return Decision(effects: [.uncordon(node: node)])
    }

    private func waitsForBudgets(_ node: String, in run: RunView) -> Bool {
        run.nodes[node].map { [.admitted, .draining].contains($0.phase) && $0.leaving.isEmpty && $0.isUntouched }
            ?? false
    }

    /// Returns a Pending pod without a node, from a workload that lacks healthy pods.
    private func unschedulablePod(_ cluster: WatchedClusterCache, in run: RunView) -> Pod? {
        let missing = Set(run.shortfalls(in: cluster, nodesAreOut: true).map(\.workload))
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
