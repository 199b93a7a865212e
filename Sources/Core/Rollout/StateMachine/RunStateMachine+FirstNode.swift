import ClusterModel
import Planning

/// Lets the first node of each kind go alone, so that a bad playbook harms one node, whatever the limit on nodes out is.
///
/// The other untested nodes of its wave are cordoned, as the wave's proof assumes. They keep their pods until the first
/// node is back, so these pods can move to that node, and need not move again.
extension RunStateMachine {
    /// If the first node is not empty after this time, the other nodes are drained too. The node that is empty first
    /// then gets the playbook first.
    private static let firstDrainTimeout: Duration = .seconds(60)

    /// A control-plane node cannot test the playbook for the workers, because it can have other steps and software.
    func isReturnedWorker(_ node: String) -> Bool {
        [.returned, .recovered].contains(nodes[node]?.phase) && !session.liveControlPlaneNodes.contains(node)
    }

    mutating func rememberControlPlane(of snapshot: Cluster) {
        if spec.startsWithOneNode {
            session.liveControlPlaneNodes = Set(nodes.keys.filter(snapshot.controlPlane.contains))
        }
    }

    /// Updates `untestedNodes`, `firstNode` and `nodesKeepingPods`.
    mutating func trackFirstNode(in wave: Wave, _ cluster: WatchedClusterCache) {
        let before = session.nodesKeepingPods
        let untested = untestedNodes(in: wave)
        session.untestedNodes = Set(untested)
        session.firstNode = chooseFirstNode(among: untested, cluster)
        if let firstNode = session.firstNode {
            let others = untested.filter { $0 != firstNode && isDraining($0) && !hasBegunEvictions(on: $0) }
            // A repaired node needs a pod for its test too. It gets one from the others only if the first node had none.
            let needsPod =
                !isDraining(firstNode)
                && nodeUnderTest.map { !cluster.pods(on: $0).contains(where: \.isEvictable) } == true
            let keepsPods =
                !others.isEmpty && isWorthWaiting(for: firstNode) && !hasUnchangedWorker(in: wave) && !needsPod
            session.nodesKeepingPods = keepsPods ? Set(others) : []
        } else if reopeningDeadline(cluster) == nil {
            session.nodesKeepingPods = []
        }
        // The wait for the first node must not count toward the timeouts of a drain. A drain can also wait for a pod
        // that comes back only with a held node.
        let isHolding = untested.contains(where: isStepHeldByFirstNode)
        let waiting = before.union(session.nodesKeepingPods).union(
            isHolding ? wave.nodes.filter { $0 != session.firstNode } : []
        )
        for node in waiting where isDraining(node) { session.drainHeldAt[node] = now }
    }

    /// The time at which the other nodes stop waiting for the drain of the first node.
    var firstDrainDeadline: Instant? {
        guard let firstNode = session.firstNode, isDraining(firstNode),
            let progress = progressForTimeouts(of: firstNode)
        else { return nil }
        return progress.phaseStartedAt + Self.firstDrainTimeout
    }

    /// True if the node is drained, and its first step must wait for the first node. This also holds while the run stops.
    func isStepHeldByFirstNode(_ node: String) -> Bool {
        guard let firstNode = session.firstNode, firstNode != node, session.untestedNodes.contains(node),
            isWaitingForFirstStep(node)
        else { return false }
        return ![.pending, .returned, .recovered, .skipped].contains(nodes[firstNode]?.phase)
    }

    /// The drained nodes that cannot return before `node` does, because it is the first node.
    func nodesHeld(by node: String) -> [String] {
        node == session.firstNode ? currentWave?.nodes.filter(isStepHeldByFirstNode) ?? [] : []
    }

    /// The wait of the other nodes. The first node's own waits have the deadlines.
    var waitForFirstNode: Wait? {
        guard let firstNode = session.firstNode, let since = nodes[firstNode]?.phaseStartedAt else { return nil }
        return Wait("\(firstNode) goes first, to test the playbook", since: since, deadline: nil)
    }

    /// Returns the node's progress, as if its drain had begun when it last waited for the first node.
    func progressForTimeouts(of node: String) -> NodeProgress? {
        guard var progress = nodes[node] else { return nil }
        if let held = session.drainHeldAt[node] { progress.phaseStartedAt = max(progress.phaseStartedAt, held) }
        return progress
    }

    private func chooseFirstNode(among untested: [String], _ cluster: WatchedClusterCache) -> String? {
        let withSteps = untested.filter { spec.steps[$0]?.isEmpty == false }
        let started = withSteps.filter { node in
            guard let progress = nodes[node], ![.pending, .failed].contains(progress.phase) else { return false }
            let hasChanges = !progress.changedSteps.isEmpty || progress.rebootedFrom != nil
            return !isFinished(node) && (!isDraining(node) || hasChanges)
        }
        let atWork = started.filter(hasReachedSteps)
        if let firstNode = session.firstNode, atWork.contains(firstNode) { return firstNode }
        // The repair of a node might not have worked, so the others wait for that node.
        if let repaired = started.first(where: { nodes[$0]?.hasFailed == true }) { return repaired }
        if let node = atWork.first { return node }
        // After a crash, the journal might not show on which node a step had begun. It was the node that was empty first.
        if let node = started.min(by: { recorded.drainedAt[$0] ?? now < recorded.drainedAt[$1] ?? now }) { return node }
        if let firstNode = session.firstNode, isDraining(firstNode) { return firstNode }
        // The first node should test the most updates. The others wait for it, so it should also be quick.
        let slow = spec.expected.slowNodes
        return withSteps.filter(isDraining).map { node in
            let pods = cluster.pods(on: node).count(where: \.isEvictable)
            return (node: node, cost: (-spec.testGroups.updateCount(of: node), slow[node] ?? .zero, pods))
        }.min { $0.cost < $1.cost }?.node
    }

    /// `stepBegan` does not tell this, because a resume sets it for all drained nodes.
    private func hasReachedSteps(_ node: String) -> Bool {
        nodes[node]?.awaitsFirstStep == false || recorded.machinesToCompare.contains(node) || isPerforming(on: node)
    }

    /// False if the drain of the first node is slow, or might need the drain of another node.
    private func isWorthWaiting(for node: String) -> Bool {
        guard let deadline = firstDrainDeadline, let progress = progressForTimeouts(of: node) else { return true }
        var servers: ServerPodsInWave?
        return now < deadline && sharedServiceWaitText(on: node, progress, &servers) == nil
    }

    /// True if a worker has returned with all steps already done. The playbook may then change no node at all, so a
    /// wait for the test would drain the whole cluster one by one.
    private func hasUnchangedWorker(in wave: Wave) -> Bool {
        spec.waves.prefix(waveIndex + 1).contains { begun in
            begun.version == wave.version
                && begun.nodes.contains {
                    isReturnedWorker($0) && nodes[$0]?.isUntouched == true && spec.steps[$0]?.isEmpty == false
                }
        }
    }

    private func isDraining(_ node: String) -> Bool { [.admitted, .draining].contains(nodes[node]?.phase) }

    /// A drain that has begun must not wait, because a pod that it has evicted might be down until the node is back.
    private func hasBegunEvictions(on node: String) -> Bool {
        recorded.evictedPods[node]?.contains { $0.uncordonedAt == nil } == true
            || session.inFlight.effects(on: node).contains { if case .evict = $0 { true } else { false } }
    }
}
