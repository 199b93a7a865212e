import ClusterModel
import Planning
import Rollout

/// Letting nodes of waves to come start beside those that are out.
extension RunExecutor {
    /// No event where none may start now.
    func invite(_ candidates: [String]) async throws -> [RunEvent] {
        guard let cluster = rollout.view else { return [] }
        return try await guests(among: candidates, in: cluster).map {
            .joined(node: $0.node, healthy: health(around: $0, in: cluster))
        }
    }

    /// What keeps a wave may be none of the others' business: nodes that can leave now come first then.
    ///
    /// - Parameter reason: why the wave cannot start.
    /// - Returns: nil where nobody else may start, or the order of the waves matters.
    func beginElsewhere(than wave: Wave, _ reason: String) async throws -> [RunEvent]? {
        let candidates = rollout.substitutes(for: wave)
        guard !candidates.isEmpty, let cluster = rollout.view else { return nil }
        let nodes = try await guests(among: candidates, in: cluster).map(\.node)
        if nodes.isEmpty || Set(nodes) == Set(wave.nodes) { return nil }
        return [
            .replanned(
                reason: "wave \(wave.number) cannot start yet, so \(Self.list(nodes)) can go first: \(reason)",
                waves: rollout.waves(beginningWith: nodes)
            )
        ]
    }

    private func guests(among candidates: [String], in cluster: LiveCluster) async throws -> [EarlyStart] {
        func nodes(_ phases: Set<NodePhase>) -> [String] {
            rollout.nodes.filter { phases.contains($0.value.phase) }.map(\.key).sorted()
        }
        let out = rollout.nodes.filter { $0.value.isCordoned || $0.value.phase == .admitted }.map(\.key).sorted()
        let request = EarlyNodeStartValidationInput(
            candidates: candidates.filter { rollout.nodes[$0]?.phase == .waiting },
            out: out,
            draining: nodes([.admitted, .draining]),
            version: rollout.wave?.version,
            remaining: rollout.outline.waves[rollout.waveIndex...].flatMap(\.nodes).filter {
                rollout.nodes[$0]?.phase == .waiting
            },
            settled: Set(nodes([.returned, .recovered]))
        )
        let guests = await aside { [judge] in judge.guests(of: request, in: cluster.picture) }
        if guests.isEmpty { return [] }
        let leaving = out + guests.map(\.node)
        return try await quorum?.obstacle(toLeaving: leaving, in: cluster.picture) == nil ? guests : []
    }

    /// Of the workloads that have pods on the node.
    private func health(around guest: EarlyStart, in cluster: LiveCluster) -> [WorkloadHealth] {
        let concerned = Set(cluster.pods(on: guest.node).filter(\.isEvictable).compactMap(\.workload))
        let healthy = cluster.healthyPods
        let waiting = podsWaitingForNode(on: [guest.node], in: cluster, guest.waiting)
        return concerned.filter(\.mayKeepReplicas).sorted().map {
            WorkloadHealth(workload: $0, healthy: healthy[$0, default: 0], waiting: waiting[$0])
        }
    }
}
