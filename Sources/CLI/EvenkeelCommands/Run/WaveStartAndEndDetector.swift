import Planning
import Rollout
import Synchronization

/// Tracks which waves of the plan have started and ended.
///
/// With `policy.pace: eager`, the run treats all nodes as one long wave. Users still expect events for the planned
/// waves, so this class creates them.
final class WaveStartAndEndDetector: Sendable {
    fileprivate struct WaveProgress {
        var open: [(number: Int, nodes: Set<String>, hasStarted: Bool)]
        /// The nodes whose maintenance is complete. Their workloads might still be recovering.
        var verified: Set<String> = []
        /// The waves in which a node has failed.
        var failed: Set<Int> = []
    }

    private let state: Mutex<WaveProgress>

    /// Creates the tracker for the plan's waves.
    ///
    /// - Parameter past: the events that the run has recorded so far. They show which waves have already started or
    ///   ended.
    init(_ waves: [Wave], after past: [TimestampedRunEvent] = []) {
        state = Mutex(WaveProgress(open: waves.map { ($0.number, Set($0.nodes), false) }))
        for entry in past { _ = translate(entry.event) }
    }

    func hasFailedNode(inWave number: Int) -> Bool { state.withLock { $0.failed.contains(number) } }

    /// Replaces the run's own wave events with events for the planned waves, because the run might group the nodes
    /// differently.
    func translate(_ event: RunEvent) -> [RunEvent] {
        state.withLock { state in
            switch event {
            case .waveAdmitted: return []
            case .waveFinished: return state.end(state.verified)
            case .recovered(let node), .skipped(let node, _, _): return [event] + state.end([node])
            case .nodeFailed(let node, _, _):
                if let wave = state.open.first(where: { $0.nodes.contains(node) }) { state.failed.insert(wave.number) }
                return [event] + state.end([node])
            case .verified(let node): state.verified.insert(node)
            case .cordoned(let node): return state.begin(node) + [event]
            default: break
            }
            return [event]
        }
    }
}

extension WaveStartAndEndDetector.WaveProgress {
    fileprivate mutating func begin(_ node: String) -> [RunEvent] {
        guard let index = open.firstIndex(where: { $0.nodes.contains(node) }), !open[index].hasStarted else {
            return []
        }
        open[index].hasStarted = true
        return [.waveAdmitted(wave: open[index].number, healthy: [])]
    }

    fileprivate mutating func end(_ nodes: Set<String>) -> [RunEvent] {
        for node in nodes {
            if let index = open.firstIndex(where: { $0.nodes.contains(node) }) { open[index].nodes.remove(node) }
        }
        verified.subtract(nodes)
        defer { open.removeAll(where: \.nodes.isEmpty) }
        return open.filter { $0.nodes.isEmpty && $0.hasStarted }.map { .waveFinished(wave: $0.number) }
    }
}
