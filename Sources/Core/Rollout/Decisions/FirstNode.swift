import ClusterModel
import PlanModel

/// Lets the first node of each kind go alone, so that a bad playbook harms one node, whatever the limit on nodes out is.
///
/// The other untested nodes of its wave are cordoned, as the wave's proof assumes. They keep their pods until the first
/// node is back, so these pods can move to that node, and need not move again.
struct FirstNode: Sendable {
    /// The only one of `untested` that may start its playbook.
    private(set) var name: String?
    /// The unfinished nodes of the wave whose changes no node of their kind has tested. Only they wait for the first node.
    private var untested: Set<String> = []
    /// The cordoned nodes whose drain waits until the first node is back.
    private(set) var nodesKeepingPods: Set<String> = []
    /// For each draining node: when it last had to wait for the first node. Its timeouts count from then.
    private var drainHeldAt: [String: Instant] = [:]

    mutating func holdDrains(of nodes: [String], at now: Instant) {
        for node in nodes { drainHeldAt[node] = now }
    }

    /// If the first node is not empty after this time, the other nodes are drained too. The node that is empty first
    /// then gets the playbook first.
    private static let firstDrainTimeout: Duration = .seconds(60)

    /// Updates `untested`, `name` and `nodesKeepingPods`.
    mutating func trackFirstNode(in wave: Wave, _ cluster: WatchedClusterCache, _ run: RunView) {
        let before = nodesKeepingPods
        let untested = PlaybookTest.untestedNodes(in: wave, run)
        self.untested = Set(untested)
        name = chooseFirstNode(among: untested, cluster, in: run)
        if let firstNode = name {
            let others = untested.filter {
                $0 != firstNode && isDraining($0, in: run) && !hasBegunEvictions(on: $0, in: run)
            }
            // A repaired node needs a pod for its test too. It gets one from the others only if the first node had none.
            let needsPod =
                !isDraining(firstNode, in: run)
                && PlaybookTest.nodeUnderTest(in: run).map { !cluster.pods(on: $0).contains(where: \.isEvictable) }
                    == true
            let keepsPods =
                !others.isEmpty && isWorthWaiting(for: firstNode, in: run) && !hasUnchangedWorker(in: wave, run)
                && !needsPod
            nodesKeepingPods = keepsPods ? Set(others) : []
        } else if run.session.cordons.reopeningDeadline(cluster, in: run) == nil {
            nodesKeepingPods = []
        }
        // The wait for the first node must not count toward the timeouts of a drain. A drain can also wait for a pod
        // that comes back only with a held node.
        let isHolding = untested.contains(where: { isStepHeldByFirstNode($0, in: run) })
        let waiting = before.union(nodesKeepingPods).union(
            isHolding ? wave.nodes.filter { $0 != name } : []
        )
        for node in waiting where isDraining(node, in: run) { drainHeldAt[node] = run.now }
    }

    /// The time at which the other nodes stop waiting for the drain of the first node.
    func firstDrainDeadline(in run: RunView) -> Instant? {
        guard let firstNode = name, isDraining(firstNode, in: run),
            let progress = progressForTimeouts(of: firstNode, in: run)
        else { return nil }
        return progress.phaseStartedAt + Self.firstDrainTimeout
    }

    /// True if the node is drained, and its first step must wait for the first node. This also holds while the run stops.
    func isStepHeldByFirstNode(_ node: String, in run: RunView) -> Bool {
        guard let firstNode = name, firstNode != node, untested.contains(node),
            run.isWaitingForFirstStep(node)
        else { return false }
        return ![.pending, .returned, .recovered, .skipped].contains(run.nodes[firstNode]?.phase)
    }

    /// The drained nodes that cannot return before `node` does, because it is the first node.
    func nodesHeld(by node: String, in run: RunView) -> [String] {
        node == name ? run.currentWave?.nodes.filter { isStepHeldByFirstNode($0, in: run) } ?? [] : []
    }

    /// The wait of the other nodes. The first node's own waits have the deadlines.
    func waitForFirstNode(in run: RunView) -> Wait? {
        guard let firstNode = name, let since = run.nodes[firstNode]?.phaseStartedAt else { return nil }
        return Wait("testing the playbook on \(firstNode) first", since: since, deadline: nil)
    }

    /// Returns the node's progress, as if its drain had begun when it last waited for the first node.
    func progressForTimeouts(of node: String, in run: RunView) -> NodeProgress? {
        guard var progress = run.nodes[node] else { return nil }
        if let held = drainHeldAt[node] { progress.phaseStartedAt = max(progress.phaseStartedAt, held) }
        return progress
    }

    private func chooseFirstNode(among untested: [String], _ cluster: WatchedClusterCache, in run: RunView) -> String? {
        let withSteps = untested.filter { run.spec.steps[$0]?.isEmpty == false }
        let started = withSteps.filter { node in
            guard let progress = run.nodes[node], ![.pending, .failed].contains(progress.phase) else { return false }
            let hasChanges = !progress.changedSteps.isEmpty || progress.rebootedFrom != nil
            return !run.isFinished(node) && (!isDraining(node, in: run) || hasChanges)
        }
        let atWork = started.filter { hasReachedSteps($0, in: run) }
        if let firstNode = name, atWork.contains(firstNode) { return firstNode }
        // The repair of a node might not have worked, so the others wait for that node.
        if let repaired = started.first(where: { run.nodes[$0]?.hasFailed == true }) { return repaired }
        if let node = atWork.first { return node }
        // After a crash, the journal might not show on which node a step had begun. It was the node that was empty first.
        if let node = started.min(by: { run.recorded.drainedAt[$0] ?? run.now < run.recorded.drainedAt[$1] ?? run.now })
        {
            return node
        }
        if let firstNode = name, isDraining(firstNode, in: run) { return firstNode }
        // The first node should test the most updates. The others wait for it, so it should also be quick.
        let slow = run.spec.expected.slowNodes
        return withSteps.filter { isDraining($0, in: run) }.map { node in
            let pods = cluster.pods(on: node).count(where: \.isEvictable)
            return (node: node, cost: (-run.spec.testGroups.updateCount(of: node), slow[node] ?? .zero, pods))
        }.min { $0.cost < $1.cost }?.node
    }

    /// `stepBegan` does not tell this, because a resume sets it for all drained nodes.
    private func hasReachedSteps(_ node: String, in run: RunView) -> Bool {
        run.nodes[node]?.awaitsFirstStep == false || run.recorded.machinesToCompare.contains(node)
            || run.isPerforming(on: node)
    }

    /// False if the drain of the first node is slow, or might need the drain of another node.
    private func isWorthWaiting(for node: String, in run: RunView) -> Bool {
        guard let deadline = firstDrainDeadline(in: run), let progress = progressForTimeouts(of: node, in: run) else {
            return true
        }
        var servers: ServerPodsInWave?
        return run.now < deadline
            && SharedServiceOrder.sharedServiceWaitText(on: node, progress, &servers, in: run) == nil
    }

    /// True if a worker has returned with all steps already done. The playbook may then change no node at all, so a
    /// wait for the test would drain the whole cluster one by one.
    private func hasUnchangedWorker(in wave: Wave, _ run: RunView) -> Bool {
        run.spec.waves.prefix(run.waveIndex + 1).contains { begun in
            begun.version == wave.version
                && begun.nodes.contains {
                    run.isReturnedWorker($0) && run.nodes[$0]?.isUntouched == true
                        && run.spec.steps[$0]?.isEmpty == false
                }
        }
    }

    private func isDraining(_ node: String, in run: RunView) -> Bool {
        [.admitted, .draining].contains(run.nodes[node]?.phase)
    }

    /// A drain that has begun must not wait, because a pod that it has evicted might be down until the node is back.
    private func hasBegunEvictions(on node: String, in run: RunView) -> Bool {
        run.recorded.evictedPods[node]?.contains { $0.uncordonedAt == nil } == true
            || run.session.inFlight.effects(on: node).contains { if case .evict = $0 { true } else { false } }
    }
}
