package import ClusterModel

/// Moves of pods from full nodes to emptier ones, one after another: those that pay, and that nobody notices.
///
/// After a campaign the node that came back last is empty, and the first ones are full. A run can only evict; the scheduler
/// places. So a pod is chosen where the scheduler is expected to put its successor on a node that is much emptier.
package struct Rebalancer: IteratorProtocol {
    /// No campaign moves more pods than these.
    package static let maxMoves = 50
    /// The new node has to be so much emptier with the pod on it than the old one was, in parts of a node.
    private static let minGain = 0.1
    /// So many of the fullest nodes are looked at.
    private static let maxSources = 50

    private var scheduler: SimulatedScheduler
    private let isMovable: [Bool]
    private let commonNodes: [Int]

    /// - Parameters:
    ///   - defaultBudget: holds workloads that have no budget of their own; nil sets no limit.
    ///   - spared: workloads that are left alone.
    package init(_ cluster: Cluster, defaultBudget: CountOrPercent?, sparing spared: Set<WorkloadID> = []) {
        let scheduler = SimulatedScheduler(cluster)
        self.scheduler = scheduler
        commonNodes = cluster.nodes.indices.filter { node in
            scheduler.isSchedulable[node] && cluster.nodes[node].taints.allSatisfy { $0.effect == .preferNoSchedule }
        }
        isMovable = RebalanceCandidates(cluster, defaultBudget).pods.enumerated().map { index, isCandidate in
            isCandidate && cluster.pods[index].workload.map { !spared.contains($0) } ?? false
        }
    }

    /// How full the nodes are that take pods of all kinds.
    package var utilization: NodeUtilizationRange {
        let shares = commonNodes.map { Int((scheduler.utilization($0) * 100).rounded()) }
        return NodeUtilizationRange(highest: shares.max() ?? 0, lowest: shares.min() ?? 0)
    }

    /// The next pod to be moved, as if those before had gone where they were expected; nil where no move pays any more.
    package mutating func next() -> PlannedMove? {
        let nodes = commonNodes.map { ($0, scheduler.utilization($0)) }.sorted { ($1.1, $0.0) < ($0.1, $1.0) }
        guard let emptiest = nodes.last?.1 else { return nil }
        for (node, share) in nodes.prefix(Self.maxSources) where share - emptiest > Self.minGain {
            guard let (pod, place) = bestMove(from: node) else { continue }
            scheduler.remove(pod)
            scheduler.put(pod, on: place)
            let cluster = scheduler.indexed.cluster
            return PlannedMove(pod: cluster.pods[pod].id, from: cluster.nodes[node].name, to: cluster.nodes[place].name)
        }
        return nil
    }

    /// The one after which the fuller of both nodes is the emptiest.
    private mutating func bestMove(from node: Int) -> (pod: Int, place: Int)? {
        let limit = scheduler.utilization(node) - Self.minGain
        var best: (pod: Int, place: Int, peak: Double)?
        for pod in scheduler.indexed.evictablePods[node] where isMovable[pod] && scheduler.nodeOfPod[pod] == node {
            scheduler.remove(pod)
            defer { scheduler.put(pod, on: node) }
            guard let place = scheduler.selectNode(for: pod), !reducesSpread(pod, from: node, to: place) else {
                continue
            }
            let share = scheduler.utilization(place, with: pod)
            let peak = max(scheduler.utilization(node), share)
            if share <= limit, peak < best?.peak ?? .infinity { best = (pod, place, peak) }
        }
        return best.map { ($0.pod, $0.place) }
    }

    /// The pods of its workload would stand closer together: one machine that fails would take more of them.
    private func reducesSpread(_ pod: Int, from node: Int, to place: Int) -> Bool {
        let (before, after) = (scheduler.peerCount(of: pod, on: node), scheduler.peerCount(of: pod, on: place))
        return after.node > before.node || after.zone > before.zone
    }
}

/// How evenly a cluster's nodes are used: what pods request of their CPU or memory, whichever is more, in percent.
package struct NodeUtilizationRange: Hashable, Sendable, Codable {
    /// Of the fullest node.
    package var highest: Int
    /// Of the emptiest one.
    package var lowest: Int

    package init(highest: Int, lowest: Int) { (self.highest, self.lowest) = (highest, lowest) }

    private enum CodingKeys: String, CodingKey {
        case highest = "most"
        case lowest = "least"
    }
}
