package import PlanModel

/// Tells when the waves of the plan start and end. With `policy.pace: eager`, the run treats all nodes as one long wave.
package struct PlannedWaveTracker: Sendable {
    private var open: [(number: Int, nodes: Set<String>, hasStarted: Bool)]
    /// The nodes whose maintenance is complete. Their workloads might still be recovering.
    private var verified: Set<String> = []
    package private(set) var wavesWithFailure: Set<Int> = []

    /// - Parameter past: the events that the run has recorded so far.
    package init(_ waves: [Wave], after past: [TimestampedRunEvent] = []) {
        open = waves.map { ($0.number, Set($0.nodes), false) }
        for entry in past { _ = translate(entry.event) }
    }

    /// Replaces the run's own wave events with events for the planned waves.
    package mutating func translate(_ event: RunEvent) -> [RunEvent] {
        switch event {
        case .waveAdmitted: return []
        case .waveFinished: return end(verified)
        case .recovered(let node), .skipped(let node, _, _): return [event] + end([node])
        case .nodeFailed(let node, _, _):
            if let wave = open.first(where: { $0.nodes.contains(node) }) { wavesWithFailure.insert(wave.number) }
            return [event] + end([node])
        case .verified(let node): verified.insert(node)
        case .cordoned(let node): return begin(node) + [event]
        default: break
        }
        return [event]
    }

    private mutating func begin(_ node: String) -> [RunEvent] {
        guard let index = open.firstIndex(where: { $0.nodes.contains(node) }), !open[index].hasStarted else {
            return []
        }
        open[index].hasStarted = true
        return [.waveAdmitted(wave: open[index].number, healthy: [])]
    }

    private mutating func end(_ nodes: Set<String>) -> [RunEvent] {
        for node in nodes {
            if let index = open.firstIndex(where: { $0.nodes.contains(node) }) { open[index].nodes.remove(node) }
        }
        verified.subtract(nodes)
        defer { open.removeAll(where: \.nodes.isEmpty) }
        return open.filter { $0.nodes.isEmpty && $0.hasStarted }.map { .waveFinished(wave: $0.number) }
    }
}
