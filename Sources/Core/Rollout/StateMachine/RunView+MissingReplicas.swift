package import ClusterModel

/// Compares the healthy pods of workloads with those at the start of the wave.
extension RunView {
    /// A workload that still lacks healthy pods after the wave. Ignores pods that can run only on permanently removed
    /// nodes.
    func shortfallAfterWave(in cluster: WatchedClusterCache) -> MissingReplicas? {
        shortfall(in: cluster, nodesAreOut: !spec.returnsNodes || recorded.hasCordonedSkipInWave)
            ?? missingAgentOfOnlyNode(in: cluster)
    }

    /// Compares a cluster with the baseline of this run, after the run has ended. A workload that was broken before,
    /// or is new, is never in the result.
    ///
    /// - Returns: for each workload that has lost pods, whether it has lost all of them.
    package func lostWorkloads(in cluster: Cluster) -> [WorkloadID: Bool] {
        let cache = WatchedClusterCache(cluster)
        var lost: [WorkloadID: Bool] = [:]
        for pod in cluster.pods where pod.isDaemon && !pod.ready && !pod.terminating {
            guard let before = recorded.baseline?.pods, let workload = pod.workload, let node = pod.node,
                [.returned, .recovered].contains(nodes[node]?.phase), before.brokenPods[workload] == nil,
                requiredReadiness(of: node).agents.contains(workload)
            else { continue }
            lost[workload] = false
        }
        for missing in shortfalls(in: cache, nodesAreOut: nodes.values.contains(where: \.isSkippedAndCordoned)) {
            lost[missing.workload] = missing.healthy == 0
        }
        return lost
    }

    /// Returns a DaemonSet that still lacks its pod in a one-node cluster. Normally the uncordon waits for DaemonSet
    /// pods. With only one node it does not, so the wave waits instead.
    private func missingAgentOfOnlyNode(in cluster: WatchedClusterCache) -> MissingReplicas? {
        guard let node = cluster.snapshot.onlyNode.flatMap(cluster.node),
            [.returned, .recovered].contains(nodes[node.name]?.phase)
        else { return nil }
        return requiredReadiness(of: node.name).missingAgent(on: node, holding: [], in: cluster).map { ($0, 0, 1) }
    }

    /// Returns a workload with fewer healthy pods than at the start of the wave. If a workload was scaled down since,
    /// its new replica count is enough. A workload that is down comes first.
    ///
    /// - Parameter nodesAreOut: if true, pods that can run only on a cordoned node do not count as missing.
    func shortfall(in cluster: WatchedClusterCache, nodesAreOut: Bool = false) -> MissingReplicas? {
        shortfalls(in: cluster, nodesAreOut: nodesAreOut).min {
            (min($0.healthy, 1), $0.workload) < (min($1.healthy, 1), $1.workload)
        }
    }

    typealias MissingReplicas = (workload: WorkloadID, healthy: Int, wanted: Int)

    func shortfalls(in cluster: WatchedClusterCache, nodesAreOut: Bool) -> [MissingReplicas] {
        recorded.healthyPodsAtWaveStart.keys.compactMap { shortfall(of: $0, in: cluster, nodesAreOut: nodesAreOut) }
    }

    func shortfall(of workload: WorkloadID, in cluster: WatchedClusterCache, nodesAreOut: Bool) -> MissingReplicas? {
        guard let before = recorded.healthyPodsAtWaveStart[workload], workload.keepsReplicas else { return nil }
        let waiting = nodesAreOut ? recorded.waitingForNode[workload, default: 0] : 0
        let wanted = min(before, cluster.expectedPods(of: workload)) - waiting
        let present = cluster.availablePods(of: workload)
        return present < wanted ? (workload, present, wanted) : nil
    }
}
