package import ClusterModel
import Planning

/// Brings real pods to the nodes that test the playbook.
///
/// Usually the drain of the second node brings these pods, so the test costs no eviction. Otherwise the run moves one
/// replica from a node that it will drain later.
extension RunStateMachine {
    /// The scheduler chooses the node, so a moved pod might go elsewhere.
    private static let maxMovesForFirstPod = 3

    /// A pod that has come to the node after its maintenance, is Ready, and is reached if its predecessor was.
    package func servingPod(on node: String) -> Pod? {
        cluster?.pods(on: node).first { pod in
            pod.isHealthy && pod.drainBehavior == .moves && !pod.isInHostNetwork && !pod.toleratesCordon
                && !isKeptForItsImage(pod) && session.maintainedPods.entries[pod.id] == nil
        }
    }

    /// Gives each node of the canary a pod. Nil if each has one, or if no pod can be spared.
    mutating func bringPods(toCanary canary: [String], _ cluster: WatchedClusterCache) -> Decision? {
        let gone = recordGoneSparePods(cluster)
        if !gone.isEmpty { return Decision(effects: gone) }
        let isOpen = spec.windows.isAlwaysOpen || spec.windows.closingTime(after: now) != nil
        guard recorded.baseline != nil, isOpen, !spec.onlyFinishesStartedNodes else { return nil }
        for node in canary where isBackInService(node) && !session.canaryNodesWithPods.contains(node) {
            if let decision = bringPod(to: node, from: [], since: now, cluster) { return decision }
            session.canaryNodesWithPods.insert(node)
        }
        return nil
    }

    /// Nil if a pod serves on the node, or if none will come.
    mutating func bringPod(
        to node: String,
        from draining: [String],
        since: Instant,
        _ cluster: WatchedClusterCache
    ) -> Decision? {
        if let wait = waitForNewPods(on: [node]) { return .wait(wait) }
        guard servingPod(on: node) == nil, let liveNode = cluster.node(node),
            !liveNode.unschedulable || ownsCordon(liveNode)
        else { return nil }
        var wait = Wait("a pod has to move to \(node) first", since: since, deadline: nil)
        if isEvicting { return .wait(wait) }
        let lastEviction = recorded.podStartTracker.lastEviction
        let isSpare = spareTest(for: liveNode, cluster)
        var ends = [reopeningDeadline(cluster)].compactMap(\.self)
        if draining.contains(where: { cluster.pods(on: $0).contains(where: isSpare) }) {
            ends.append(max(since, lastEviction) + Self.schedulingTimeout)
        }
        if nodes.values.contains(where: { !$0.leaving.isEmpty }) || shortfall(in: cluster, nodesAreOut: true) != nil
            || waitForUnscheduledPods != nil
        {
            ends.append(lastEviction + Self.schedulingTimeout)
        }
        wait.recheckAt = ends.filter { now < $0 }
        if !wait.recheckAt.isEmpty { return .wait(wait) }
        let move = moveSparePod(to: node, besides: draining, limit: Self.maxMovesForFirstPod, cluster)
        return move.isEmpty ? nil : .wait(wait, doing: move)
    }

    /// Returns a test for a replica whose successor may run on the node, and whose workload has other healthy pods.
    private func spareTest(for node: Node, _ cluster: WatchedClusterCache) -> (Pod) -> Bool {
        let lastPods = LastReplicaGuard(cluster, leaving: leavingPods(cluster), testing: node.name)
        return { pod in
            pod.isHealthy && pod.mayBeReplica && !pod.isInHostNetwork && !lastPods.isLast(pod)
                && cluster.allowsSuccessor(of: pod, on: node)
        }
    }

    /// Evicts a replica of a workload that the node does not have, and will not get from the `draining` nodes. The pods
    /// of those nodes keep their room.
    mutating func moveSparePod(
        to node: String,
        besides draining: [String],
        limit: Int,
        _ cluster: WatchedClusterCache
    ) -> [RunEffect] {
        let tried = session.spareMoves[node, default: []]
        guard tried.count < limit, freeEvictionSlots() > 0, let liveNode = cluster.node(node) else { return [] }
        let expected =
            cluster.pods(on: node).filter { !$0.isFinished }
            + draining.flatMap(cluster.pods).filter { $0.isEvictable && !$0.terminating }
        let (known, requests) = (
            Set((tried + expected).map(\.workload)), expected.map(\.requests).reduce(ResourceAmounts(), +)
        )
        let (isSpare, riskFinder) = (spareTest(for: liveNode, cluster), EvictionRiskFinder(cluster.snapshot))
        var budgets = makeBudgetTracker(cluster)
        let waves = spec.waves.dropFirst(waveIndex).filter { $0.number <= spec.lastWave ?? .max }
        for source in waves.flatMap(\.nodes)
        where nodes[source]?.phase == .pending && !isBlockedExternally(source, cluster) {
            for pod in cluster.pods(on: source) where !known.contains(pod.workload) && pod.isSafeToMove && isSpare(pod)
            {
                // Only these controllers replace a pod that is evicted from a node without a cordon.
                guard ["ReplicaSet", "StatefulSet"].contains(pod.owner?.kind), !isKeptForItsImage(pod),
                    liveNode.allocatable.covers(requests + pod.requests), riskFinder.risks(of: pod).isEmpty,
                    budgets.reserveEviction(of: pod) == .mayBeEvicted
                else { continue }
                session.spareMoves[node, default: []].append(pod)
                return [.evict(node: source, pod: pod.id, uid: pod.uid)]
            }
        }
        return []
    }

    func recordGoneSparePods(_ cluster: WatchedClusterCache) -> [RunEffect] {
        session.spareMoves.values.joined().compactMap { pod in
            guard let node = pod.node, nodes[node]?.phase == .pending, nodes[node]?.leaving[pod.uid] != nil,
                cluster.pod(pod.id)?.uid != pod.uid
            else { return nil }
            return .record(.podGone(node: node, pod: pod.id, uid: pod.uid))
        }
    }
}
