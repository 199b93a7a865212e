import ClusterModel
import Planning

/// Handles canary waves: small waves that test the playbook first. No larger wave starts until enough canary nodes were
/// maintained and then watched for problems.
extension RunStateMachine {
    /// A canary wave tests the playbook on a few nodes. If too few were tested, for example after skips, this inserts
    /// another canary wave. Nil if `wave` may start.
    func insertCanaryIfNeeded(before wave: Wave, _ cluster: WatchedClusterCache) -> [RunEffect]? {
        guard let size = recorded.canarySizes[wave.version], !recorded.hasBegun(wave) else { return nil }
        let past = spec.waves.prefix(waveIndex).filter { $0.version == wave.version }.drop { !$0.isCanary }
        let missing = size - past.flatMap(recorded.maintainedNodes).count { nodes[$0]?.hasFailed == false }
        var waves = Array(spec.waves.dropFirst(waveIndex))
        let coming = waves.prefix { $0.version == wave.version }
        guard missing > 0, !coming.contains(where: \.isCanary), !upgradesControlPlane(wave) else { return nil }
        let started = recorded.startedNodes
        func candidates(_ wave: Wave) -> [String] {
            wave.nodes.filter { !started.contains($0) && ![.skipped, .failed].contains(nodes[$0]?.phase) }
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
        let reason: LocalizableMessage = "the canary lacks \(missing, "maintained node"), so \(next)"
        let rest = waves.filter { !$0.nodes.isEmpty }.map(PlannedWave.init)
        return [.record(recorded.replanEvent(reason: reason, waves: [first] + rest))]
    }

    /// The maintained nodes of the canary, while it is watched.
    var canaryNodes: [String] { spec.waves[..<waveIndex].last.map(recorded.maintainedNodes) ?? [] }

    func canaryProblem(in cluster: WatchedClusterCache) -> LocalizableMessage? {
        for node in canaryNodes where spec.returnsNodes {
            switch uncordonBlocker(of: node, cluster) {
            case nil: continue
            case .gone, .notReady: return "\(node) is not Ready"
            case let blocker?: return "\(node): \(blocker.text())"
            }
        }
        return shortfall(in: cluster).map { text($0) }
    }
}
