import Synchronization

/// The progress of a simulation, shown to the waiting user.
package final class SimulationProgress: Sendable {
    private let state = Mutex((stage: "", done: 0, total: 0))

    package init() {}

    /// A text such as `simulating runs: 57 of 200`. The total is omitted if it is unknown.
    package var text: String {
        state.withLock { "\($0.stage): \($0.done)\($0.total > 0 ? " of \($0.total)" : " runs simulated")" }
    }

    func begin(_ stage: String, of total: Int) { state.withLock { $0 = (stage, 0, total) } }
    func advance() { state.withLock { $0.done += 1 } }
}
