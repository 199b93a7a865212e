package import ClusterModel
package import PlanModel

/// Proposes pods to move from full nodes to emptier nodes, one pod at a time.
///
/// A run leaves its first nodes full and its last node empty. Evenkeel cannot choose where an evicted pod goes. So it
/// proposes a pod only if the scheduler will probably pick a much emptier node.
package struct Rebalancer: IteratorProtocol {
    /// The maximum number of moves in one run.
    package static let maxMoves = 50
    /// After a move, the pod's new node must be this much emptier than its old node was. For example, a pod from a node
    /// at 80 % may fill its new node to 70 %.
    private static let minUtilizationGap = 0.1
    /// Pods are moved away from at most this many of the fullest nodes.
    private static let maxSourceNodes = 50

    private var scheduler: SimulatedScheduler
    private let isMovable: [Bool]
    private let commonNodes: [Int]

    /// Prepares the rebalancing, and finds the pods that can be moved without an outage.
    ///
    /// - Parameters:
    ///   - defaultBudget: How many pods of a workload without a PDB may be down at once. Nil means no limit.
    ///   - spared: Workloads that must not be moved.
    package init(_ cluster: Cluster, defaultBudget: CountOrPercent?, sparing spared: Set<WorkloadID> = []) {
        let scheduler = SimulatedScheduler(cluster)
        self.scheduler = scheduler
        commonNodes = cluster.nodes.indices.filter { node in
            scheduler.isSchedulable[node] && cluster.nodes[node].taints.allSatisfy { $0.effect == .preferNoSchedule }
        }
        isMovable = RebalanceCandidates(cluster, defaultBudget).isMovable.enumerated().map { index, isCandidate in
            isCandidate && cluster.pods[index].workload.map { !spared.contains($0) } ?? false
        }
    }

    /// The highest and lowest utilization among the schedulable nodes without a `NoSchedule` or `NoExecute` taint.
    package var utilization: NodeUtilizationRange {
        let shares = commonNodes.map { Int((scheduler.utilization($0) * 100).rounded()) }
        return NodeUtilizationRange(highest: shares.max() ?? 0, lowest: shares.min() ?? 0)
    }

    /// The next move, assuming that earlier moves went as expected. Nil if no move is worthwhile.
    package mutating func next() -> PlannedPodMove? {
        let nodes = commonNodes.map { ($0, scheduler.utilization($0)) }.sorted { ($1.1, $0.0) < ($0.1, $1.0) }
        guard let emptiest = nodes.last?.1 else { return nil }
        for (node, share) in nodes.prefix(Self.maxSourceNodes) where share - emptiest > Self.minUtilizationGap {
            guard let (pod, destination) = bestMove(from: node) else { continue }
            scheduler.remove(pod)
            scheduler.put(pod, on: destination)
            let cluster = scheduler.indexed.cluster
            return PlannedPodMove(
                pod: cluster.pods[pod].id,
                from: cluster.nodes[node].name,
                to: cluster.nodes[destination].name
            )
        }
        return nil
    }

    /// Chooses a pod to move off `node`, and its new node. Each move is rated by the higher utilization of the two
    /// nodes afterwards. The lowest value wins.
    private mutating func bestMove(from node: Int) -> (pod: Int, place: Int)? {
        let limit = scheduler.utilization(node) - Self.minUtilizationGap
        var best: (pod: Int, place: Int, peak: Double)?
        for pod in scheduler.indexed.evictablePods[node] where isMovable[pod] && scheduler.nodeOfPod[pod] == node {
            scheduler.remove(pod)
            defer { scheduler.put(pod, on: node) }
            guard let destination = scheduler.selectNode(for: pod), !reducesSpread(pod, from: node, to: destination)
            else {
                continue
            }
            let share = scheduler.utilization(destination, with: pod)
            let peak = max(scheduler.utilization(node), share)
            if share <= limit, peak < best?.peak ?? .infinity { best = (pod, destination, peak) }
        }
        return best.map { ($0.pod, $0.place) }
    }

    /// Whether the move would put more pods of the workload on one node or in one zone.
    private func reducesSpread(_ pod: Int, from node: Int, to destination: Int) -> Bool {
        let (before, after) = (scheduler.peerCount(of: pod, on: node), scheduler.peerCount(of: pod, on: destination))
        return after.node > before.node || after.zone > before.zone
    }
}

/// The highest and lowest node utilization in percent. Utilization is the requested share of CPU or memory, whichever
/// is higher.
package struct NodeUtilizationRange: Hashable, Sendable, Codable {
    /// The utilization of the fullest node.
    package var highest: Int
    /// The utilization of the emptiest node.
    package var lowest: Int

    package init(highest: Int, lowest: Int) { (self.highest, self.lowest) = (highest, lowest) }

    private enum CodingKeys: String, CodingKey {
        case highest = "most"
        case lowest = "least"
    }
}
