package import ClusterModel

/// What moving pods to emptier nodes brings, or has brought.
package struct RebalanceSummary: Hashable, Sendable, Codable {
    /// How many pods move.
    package var pods: Int
    package var before: NodeUtilizationRange
    package var after: NodeUtilizationRange

    package init(pods: Int, before: NodeUtilizationRange, after: NodeUtilizationRange) {
        (self.pods, self.before, self.after) = (pods, before, after)
    }

    /// What it will probably bring after the last wave of a plan.
    package init(after plan: Plan, in cluster: Cluster) {
        let end = SimulatedScheduler.cluster(after: plan, in: cluster)
        var rebalancing = Rebalancer(end, defaultBudget: plan.policy.defaultBudget)
        before = rebalancing.fullness
        pods = 0
        while pods < Rebalancer.mostMoves, rebalancing.next() != nil { pods += 1 }
        after = rebalancing.fullness
    }

    /// What has come of it.
    package var words: String {
        if pods == 0 { return "no pod was worth a move to an emptier node" }
        return "\(pods.counted("pod")) moved to emptier nodes (requested CPU or memory: \(change))"
    }

    /// `fullest node from 92% to 71%, emptiest node from 4% to 48%`.
    package var change: String {
        "fullest node from \(before.most)% to \(after.most)%, emptiest node from \(before.least)% to \(after.least)%"
    }
}

extension SimulatedScheduler {
    /// The cluster after a plan's waves, its pods where the scheduler rather than the plan's witness would have them.
    fileprivate static func cluster(after plan: Plan, in cluster: Cluster) -> Cluster {
        var board = SimulatedScheduler(cluster)
        for (index, wave) in plan.waves.enumerated() {
            let nodes = wave.nodes.compactMap { board.indexed.nodeIndex[$0] }
            let avoided = plan.policy.steering ? PendingMaintenanceTaintTargets.nodes(of: plan.waves, at: index) : []
            board.drain(nodes, avoiding: Set(avoided.compactMap { board.indexed.nodeIndex[$0] }))
            if plan.campaign.returnsNodes { board.open(nodes) }
        }
        let pods = cluster.pods.enumerated().map { index, pod in
            guard board.at[index] >= 0 else { return pod }
            var moved = pod.node == cluster.nodes[board.at[index]].name ? pod : pod.renewed
            moved.node = cluster.nodes[board.at[index]].name
            return moved
        }
        return cluster.withPods(pods)
    }

    /// Pods that find no place wait for their node's return.
    private mutating func drain(_ nodes: [Int], avoiding avoided: Set<Int>) {
        close(nodes)
        let leaving = Set(nodes)
        for pod in at.indices where leaving.contains(at[pod]) {
            let home = at[pod]
            lift(pod)
            put(pod, on: place(for: pod, avoiding: avoided) ?? home)
        }
    }
}
