import ClusterModel
import Planning
import Rollout

/// Starts the maintenance of nodes before their planned wave, while nodes of an earlier wave are still in maintenance.
extension RunExecutor {
    /// Returns a journal event for each candidate node that can safely be drained before its planned wave. Recording
    /// the event starts the node's maintenance.
    func validateEarlyStarts(_ nodes: [String]) async throws -> [RunEvent] {
        let candidates = await nodeChecks.images.nodesWithImagesInPlace(among: nodes)
        await refreshServerVersion()
        guard let cluster = stateMachine.run.cluster else { return [] }
        return try await safeEarlyStarts(among: candidates, in: cluster).map {
            .startedEarly(node: $0.node, healthy: health(around: $0, in: cluster))
        }
    }

    /// Reorders the waves when the current wave is blocked, so that drainable nodes come first.
    ///
    /// - Returns: the journal event with the new waves, or nil if reordering is not possible.
    func startOtherNodes(insteadOf wave: Wave, _ reason: LocalizableMessage) async throws -> [RunEvent]? {
        let candidates = WaveReordering.alternativeNodes(for: wave, in: stateMachine.run)
        guard !candidates.isEmpty, let cluster = stateMachine.run.cluster else { return nil }
        let nodes = try await safeEarlyStarts(among: candidates, in: cluster).map(\.node)
        if nodes.isEmpty || Set(nodes) == Set(wave.nodes) { return nil }
        return [
            stateMachine.run.recorded.replanEvent(
                reason:
                    "wave \(wave.number) cannot start yet, so \(LocalizableMessage.list(nodes)) can go first: \(reason)",
                waves: WaveReordering.waves(beginningWith: nodes, in: stateMachine.run)
            )
        ]
    }

    private func safeEarlyStarts(
        among candidates: [String],
        in cluster: WatchedClusterCache
    ) async throws -> [NodeDrainableAheadOfSchedule] {
        let unhealthy = try await nodeChecks.dataOwners.problems(on: candidates, in: cluster.snapshot)
        func nodes(_ phases: Set<NodePhase>) -> [String] {
            stateMachine.run.nodes.filter { phases.contains($0.value.phase) }.map(\.key).sorted()
        }
        let out = stateMachine.run.nodes.filter { $0.value.isCordoned || $0.value.phase == .admitted }.map(\.key)
            .sorted()
        let request = DrainAheadOfScheduleCandidates(
            candidates: candidates.filter { stateMachine.run.nodes[$0]?.phase == .pending && unhealthy[$0] == nil },
            cordoned: out,
            draining: nodes([.admitted, .draining]),
            version: stateMachine.run.currentWave?.version,
            remaining: stateMachine.run.spec.waves[stateMachine.run.waveIndex...].flatMap(\.nodes).filter {
                stateMachine.run.nodes[$0]?.phase == .pending
            },
            finishedNodes: Set(nodes([.returned, .recovered]))
        )
        let known = nextPods.added(to: cluster.snapshot)
        let earlyStarts = await inBackground { [validator] in validator.earlyStarts(for: request, in: known) }
        guard !earlyStarts.isEmpty, try await askAboutNextPods(on: earlyStarts.map(\.node), in: known) else {
            return []
        }
        let leaving = out + earlyStarts.map(\.node)
        return try await checks.quorum?.reasonToStayUp(leaving: leaving, in: cluster.snapshot) == nil ? earlyStarts : []
    }

    /// Returns the health of the workloads that have pods on the node of `earlyStart`.
    private func health(
        around earlyStart: NodeDrainableAheadOfSchedule,
        in cluster: WatchedClusterCache
    ) -> [WorkloadHealth] {
        let concerned = Set(cluster.pods(on: earlyStart.node).filter(\.isEvictable).compactMap(\.workload))
        let healthy = cluster.healthyPods
        let waiting = podsWaitingForNode(on: [earlyStart.node], in: cluster, earlyStart.podsLeftPending)
        return concerned.filter(\.mayKeepReplicas).sorted().map {
            WorkloadHealth(workload: $0, healthy: healthy[$0, default: 0], waiting: waiting[$0])
        }
    }
}
