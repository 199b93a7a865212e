package import ClusterModel
package import PlanModel

/// The expected or actual effect of moving pods to emptier nodes.
package struct RebalanceSummary: Hashable, Sendable, Codable {
    /// How many pods move.
    package var pods: Int
    package var before: NodeUtilizationRange
    package var after: NodeUtilizationRange

    package init(pods: Int, before: NodeUtilizationRange, after: NodeUtilizationRange) {
        (self.pods, self.before, self.after) = (pods, before, after)
    }

    /// Estimates the effect of rebalancing after the last wave of a plan.
    package init(after plan: Plan, in cluster: Cluster) {
        let end = SimulatedScheduler.cluster(after: plan, in: cluster)
        var rebalancing = Rebalancer(end, defaultBudget: plan.policy.defaultBudget)
        before = rebalancing.utilization
        pods = 0
        while pods < Rebalancer.maxMoves, rebalancing.next() != nil { pods += 1 }
        after = rebalancing.utilization
    }

    /// A sentence for the user about the result.
    package var text: LocalizableMessage {
        if pods == 0 { return "no pods needed rebalancing" }
        return "\(pods, "pod") moved to less loaded nodes (change in requested CPU or memory: \(changeText))"
    }

    /// Describes how rebalancing changes the utilization of the nodes. For example `fullest node from 92% to 71%,
    /// emptiest node from 4% to 48%`.
    package var changeText: LocalizableMessage {
        "busiest node from \(before.highest)% to \(after.highest)%, least busy node from \(before.lowest)% to \(after.lowest)%"
    }
}

extension SimulatedScheduler {
    /// Simulates the cluster after all waves. Each evicted pod is put on the node that the scheduler would choose,
    /// which might differ from the target node in the plan.
    fileprivate static func cluster(after plan: Plan, in cluster: Cluster) -> Cluster {
        var scheduler = SimulatedScheduler(cluster)
        for (index, wave) in plan.waves.enumerated() {
            let nodes = wave.nodes.compactMap { scheduler.indexed.nodeIndex[$0] }
            let avoided = plan.policy.steering ? PreferNoScheduleTaintPlanner.nodes(of: plan.waves, at: index) : []
            scheduler.drain(nodes, avoiding: Set(avoided.compactMap { scheduler.indexed.nodeIndex[$0] }))
            if plan.request.returnsNodes { scheduler.uncordon(nodes) }
        }
        let pods = cluster.pods.enumerated().map { index, pod in
            guard scheduler.nodeOfPod[index] >= 0 else { return pod }
            var moved = pod.node == cluster.nodes[scheduler.nodeOfPod[index]].name ? pod : pod.replacement
            moved.node = cluster.nodes[scheduler.nodeOfPod[index]].name
            return moved
        }
        return cluster.withPods(pods)
    }

    /// Simulates draining the nodes. A pod that fits nowhere else stays assigned to its node, because it would start
    /// there again after the maintenance.
    private mutating func drain(_ nodes: [Int], avoiding avoided: Set<Int>) {
        cordon(nodes)
        let leaving = Set(nodes)
        for pod in nodeOfPod.indices where leaving.contains(nodeOfPod[pod]) {
            let home = nodeOfPod[pod]
            remove(pod)
            put(pod, on: selectNode(for: pod, avoiding: avoided) ?? home)
        }
    }
}
