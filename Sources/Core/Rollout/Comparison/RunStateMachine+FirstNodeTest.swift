package import ClusterModel
import Planning

/// Tests the first maintained node with real pods, before a second node gets the playbook.
///
/// Usually the drain of the second node brings these pods, so the test costs no eviction. Otherwise the run moves one
/// replica from a node that it will drain later.
extension RunStateMachine {
    /// The scheduler chooses the node, so a moved pod might go elsewhere.
    private static let maxMovesForFirstPod = 3
    private static let maxMovesDuringWatch = 10

    /// The only node, or the only worker, that the playbook has changed for this version. Nil until it is back.
    var onlyChangedNode: String? {
        guard spec.startsWithOneNode, recorded.baseline != nil, let version = currentWave.map(\.version) else {
            return nil
        }
        var (workers, servers): (Set<String>, Set<String>) = ([], [])
        for wave in spec.waves.prefix(waveIndex + 1) where wave.version == version {
            for node in wave.nodes {
                guard let progress = nodes[node], !progress.isUntouched, ![.failed, .skipped].contains(progress.phase)
                else { continue }
                if session.liveControlPlaneNodes.contains(node) { servers.insert(node) } else { workers.insert(node) }
                if workers.count > 1 { return nil }
            }
        }
        let changed = workers.isEmpty ? servers : workers
        return changed.count == 1 ? changed.first(where: isBackInService) : nil
    }

    /// The first maintained node, until its test has ended.
    package var nodeUnderTest: String? { onlyChangedNode.flatMap { nodes[$0]?.isTested == true ? nil : $0 } }

    /// A pod that has come to the node after its maintenance, is Ready, and is reached if its predecessor was.
    package func servingPod(on node: String) -> Pod? {
        cluster?.pods(on: node).first { pod in
            pod.isHealthy && pod.drainBehavior == .moves && !pod.isInHostNetwork && !pod.toleratesCordon
                && !isKeptForItsImage(pod) && session.maintainedPods.entries[pod.id] == nil
        }
    }

    /// Continues the test of the first node, while another node of the wave waits for it.
    mutating func testFirstNode(before wave: Wave, _ cluster: WatchedClusterCache) -> [RunEffect] {
        let draining = wave.nodes.filter { [.admitted, .draining].contains(nodes[$0]?.phase) }
        // The test must not count toward the timeouts of the drains.
        if session.firstNodeTest != nil { for name in draining { session.drainHeldAt[name] = now } }
        let since = session.firstNodeTest?.since ?? now
        session.firstNodeTest = nil
        let gone = recordGoneSparePods(cluster)
        guard let node = nodeUnderTest,
            !draining.isEmpty || wave.nodes.contains(where: { nodes[$0]?.awaitsFirstStep == true })
        else { return gone }
        let decision =
            bringPod(to: node, from: draining, since: since, cluster) ?? watch(node, besides: draining, cluster)
        session.firstNodeTest = WaitDescription(decision.wait?.reason ?? "\(node) is tested once more", since: since)
        return gone + decision.effects + (decision.wait?.timer(after: now).map { [.wake(at: $0)] } ?? [])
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

    /// A fault can hit one application only. So the node gets replicas of further workloads while it is watched.
    private mutating func watch(_ node: String, besides draining: [String], _ cluster: WatchedClusterCache) -> Decision
    {
        let usual = recorded.baseline?.sources.isEmpty == false ? spec.podCheck?.defaultFirstNodeWatch : nil
        guard let time = spec.podCheck?.firstNodeWatch ?? usual, time > .zero, let start = nodes[node]?.lastStepEnd
        else {
            return .record(.firstNodeTested(node: node, pod: servingPod(on: node)?.id))
        }
        if now >= start + time { return Decision(effects: [.retestNode(node: node)]) }
        let reason: LocalizableMessage = "\(node) is watched for \(DurationFormatter.text(time)) after its last step"
        let mayMove = !isEvicting && waitForUnscheduledPods == nil && servingPod(on: node) != nil
        let move = mayMove ? moveSparePod(to: node, besides: draining, limit: Self.maxMovesDuringWatch, cluster) : []
        return .wait(Wait(reason, since: start, deadline: nil, recheckAt: [start + time]), doing: move)
    }

    /// Nil if a pod serves on the node, or if none will come.
    private mutating func bringPod(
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
    private mutating func moveSparePod(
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

    private func recordGoneSparePods(_ cluster: WatchedClusterCache) -> [RunEffect] {
        session.spareMoves.values.joined().compactMap { pod in
            guard let node = pod.node, nodes[node]?.phase == .pending, nodes[node]?.leaving[pod.uid] != nil,
                cluster.pod(pod.id)?.uid != pod.uid
            else { return nil }
            return .record(.podGone(node: node, pod: pod.id, uid: pod.uid))
        }
    }
}
