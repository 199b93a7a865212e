import Planning
import Rollout
import Synchronization

/// Which waves of the plan have started and ended. A run at the eager pace has one wave that all others join, and people who
/// wait for a wave mean the plan's.
final class PlannedWaveTracker: Sendable {
    fileprivate struct State {
        var open: [(number: Int, nodes: Set<String>, hasStarted: Bool)]
        /// Nodes whose maintenance is over, and whose workloads may still recover.
        var verified: Set<String> = []
    }

    private let state: Mutex<State>

    /// - Parameter past: what has happened in the run before.
    init(_ waves: [Wave], after past: [RecordedEvent] = []) {
        state = Mutex(State(open: waves.map { ($0.number, Set($0.nodes), false) }))
        for entry in past { _ = translate(entry.event) }
    }

    /// - Returns: in place of the run's own waves, those of the plan that the event starts or ends; any other event as it is.
    func translate(_ event: RunEvent) -> [RunEvent] {
        state.withLock { state in
            switch event {
            case .waveAdmitted: return []
            case .waveFinished: return state.end(state.verified)
            case .recovered(let node), .skipped(let node, _, _): return [event] + state.end([node])
            case .nodeFailed(let node, _, _): return [event] + state.end([node])
            case .verified(let node): state.verified.insert(node)
            case .cordoned(let node): return state.begin(node) + [event]
            default: break
            }
            return [event]
        }
    }
}

extension PlannedWaveTracker.State {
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
