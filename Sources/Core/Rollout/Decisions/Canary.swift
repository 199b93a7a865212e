import ClusterModel
import PlanModel

/// Handles canary waves: small waves that test the playbook first. No larger wave starts until enough canary nodes were
/// maintained and then watched for problems.
struct Canary: Sendable {
    /// Since when the cluster has been less healthy than before the canary wave.
    private var problemSince: Instant?
    /// The nodes of the canary that have got a pod, or for which none can be spared.
    private var nodesWithPods: Set<String> = []
    /// When the canary got its pods. Its time counts from then.
    private var filledAt: Instant?
    private var isFilling = false

    var hasProblem: Bool { problemSince != nil }

    mutating func forget(_ node: String) { nodesWithPods.remove(node) }

    /// A canary wave tests the playbook on a few nodes. If too few were tested, for example after skips, this inserts
    /// another canary wave. Nil if `wave` may start.
    func insertCanaryIfNeeded(before wave: Wave, _ cluster: WatchedClusterCache, in run: RunView) -> [RunEffect]? {
        guard let size = run.recorded.canarySizes[wave.version], !run.recorded.hasBegun(wave) else { return nil }
        let past = run.spec.waves.prefix(run.waveIndex).filter { $0.version == wave.version }.drop { !$0.isCanary }
        let missing = size - past.flatMap(run.recorded.maintainedNodes).count { run.nodes[$0]?.hasFailed == false }
        var waves = Array(run.spec.waves.dropFirst(run.waveIndex))
        let coming = waves.prefix { $0.version == wave.version }
        guard missing > 0, !coming.contains(where: \.isCanary), !run.upgradesControlPlane(wave) else { return nil }
        let started = run.recorded.startedNodes
        func candidates(_ wave: Wave) -> [String] {
            wave.nodes.filter { !started.contains($0) && ![.skipped, .failed].contains(run.nodes[$0]?.phase) }
        }
        let controlPlane = cluster.snapshot.controlPlane
        // Build the new canary wave (a small test wave) from the nodes of a single planned wave. The planner has
        // already checked that those nodes can be drained together.
        guard let source = coming.first(where: { candidates($0).contains { !controlPlane.contains($0) } }) else {
            return nil
        }
        let canary = Array(candidates(source).filter { !controlPlane.contains($0) }.prefix(missing))
        for index in coming.indices { waves[index].nodes.removeAll(where: canary.contains) }
        let version = wave.version.map { "\($0)" }
        let first = PlannedWave(rounds: source.rounds, nodes: canary, version: version, isCanary: true)
        let names = canary.joined(separator: ", ")
        let next: LocalizableMessage = canary.count == 1 ? "\(names) goes first" : "\(names) go first"
        let reason: LocalizableMessage = "the canary wave still needs \(missing, "more node"), so \(next)"
        let rest = waves.filter { !$0.nodes.isEmpty }.map(PlannedWave.init)
        return [.record(run.recorded.replanEvent(reason: reason, waves: [first] + rest))]
    }

    /// Returns nil if the canary has been watched for long enough, and is healthy.
    mutating func watchCanary(_ sparePods: inout SparePods, in run: RunView) -> Decision? {
        guard var end = run.recorded.soakEnd, let wave = run.currentWave, let cluster = run.cluster else { return nil }
        let filling = bringPods(&sparePods, cluster, in: run)
        if isFilling { filledAt = run.now }
        isFilling = filling?.wait != nil
        if let filling { return filling }
        if let filledAt { end = max(end, filledAt + run.spec.soak) }
        if let problem = canaryProblem(in: cluster, run) {
            let since = problemSince ?? run.now
            problemSince = since
            let limit = run.deadline(for: run.spec.timeouts.recover, since: since)
            let deadline = Wait.Deadline(
                limit,
                then: .halted(reason: "the canary wave did not stay healthy: \(problem)")
            )
            return .wait(Wait("the canary wave is unhealthy: \(problem)", since: since, deadline: deadline))
        }
        problemSince = nil
        if run.now >= end { return nil }
        let reason: LocalizableMessage =
            "monitoring the canary for \(DurationFormatter.text(run.spec.soak)) before other nodes start"
        return WindowWaits.haltInSoak(until: end, wave, in: run)
            ?? WindowWaits.pauseStarts(until: end, because: reason, in: run)
    }

    /// Gives each node of the canary a pod. Nil if each has one, or if no pod can be spared.
    private mutating func bringPods(
        _ sparePods: inout SparePods,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> Decision? {
        let gone = sparePods.recordGoneSparePods(cluster, in: run)
        if !gone.isEmpty { return Decision(effects: gone) }
        let isOpen = run.spec.windows.isAlwaysOpen || run.spec.windows.closingTime(after: run.now) != nil
        guard run.recorded.baseline != nil, isOpen, !run.spec.onlyFinishesStartedNodes else { return nil }
        for node in PlaybookTest.canaryNodes(in: run) where run.isBackInService(node) && !nodesWithPods.contains(node) {
            if let decision = sparePods.bringPod(to: node, from: [], since: run.now, cluster, in: run) {
                return decision
            }
            nodesWithPods.insert(node)
        }
        return nil
    }

    private func canaryProblem(in cluster: WatchedClusterCache, _ run: RunView) -> LocalizableMessage? {
        for node in PlaybookTest.canaryNodes(in: run) where run.spec.returnsNodes {
            switch NodeFitness.uncordonBlocker(of: node, cluster, in: run) {
            case nil: continue
            case .gone, .notReady: return "\(node) is not Ready"
            case let blocker?: return "\(node): \(blocker.text())"
            }
        }
        return run.shortfall(in: cluster).map { StuckPods.text($0, in: run) }
    }
}
