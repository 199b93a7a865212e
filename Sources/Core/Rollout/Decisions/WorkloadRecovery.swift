import ClusterModel
import PlanModel

/// Tells when the workloads of each uncordoned node are healthy again.
struct WorkloadRecovery: Sendable {
    private var nextRecoveryCheckAt = Instant(milliseconds: 0)
    /// For each node: the workloads that had pods on it, and must still become healthy again.
    private(set) var workloadsToRecover: [String: Set<WorkloadID>] = [:]
    /// For each cordoned node: its former pods whose replacements may stay Pending until the uncordon. Their specs tell
    /// which nodes could run the replacements.
    private(set) var waitingPods: [String: [Pod]] = [:]

    /// Call this at the node's cordon.
    mutating func rememberPods(on node: String, _ run: RecordedRun, _ cluster: WatchedClusterCache?) {
        let pods = cluster?.pods(on: node).filter(\.isEvictable)
        workloadsToRecover[node] = pods.map { Set($0.compactMap(\.workload)) }
        waitingPods[node] = pods?.filter { $0.workload.flatMap { run.waitingForNode[$0] } != nil }
    }

    mutating func forgetWaitingPods(of node: String) { waitingPods[node] = nil }

    /// Marks each uncordoned node as recovered once the workloads that ran on it are healthy again.
    mutating func recordRecoveries(in wave: Wave, _ cluster: WatchedClusterCache, _ run: RunView) -> Decision {
        let back = wave.nodes.filter { run.nodes[$0]?.phase == .returned }
        if run.spec.pace != .eager || back.isEmpty { return .idle }
        if run.now < nextRecoveryCheckAt {
            return .wait(
                Wait(
                    "waiting for the next pod health check",
                    since: run.now,
                    deadline: nil,
                    recheckAt: [nextRecoveryCheckAt]
                )
            )
        }
        nextRecoveryCheckAt = run.now + .milliseconds(250)
        for node in back {
            let carried = workloadsToRecover[node] ?? Set(run.recorded.healthyPodsAtWaveStart.keys)
            workloadsToRecover[node] = carried.filter {
                run.shortfall(of: $0, in: cluster, nodesAreOut: !run.spec.returnsNodes) != nil
            }
        }
        return back.filter { workloadsToRecover[$0]?.isEmpty == true }.reduce(.idle) { all, node in
            all.beside(
                run.comparison.services.awaitServices(since: run.nodes[node]?.phaseStartedAt ?? run.now, in: run)
                    ?? .record(.recovered(node: node))
            )
        }
    }
}
