import BackendAPI
import Support
import Synchronization

/// Brings the nodes' signs up to date, beside the run. Only the latest ones count, however slow the cluster is.
final class NodeConditionWriter: Sendable {
    private struct State: Sendable {
        /// What is still to be shown.
        var due: [String: [MaintenanceCondition]] = [:]
        /// The cluster has a place for signs; nil until somebody has asked.
        var isSupported: Bool?
        /// This user may not write them.
        var isRefused = false
    }

    private let state: Mutex<State>
    private let recorder: any EventRecorder

    /// - Parameter isWanted: nil for whatever the cluster's release has.
    init(on recorder: any EventRecorder, isWanted: Bool?) {
        state = Mutex(State(isSupported: isWanted == true ? true : nil, isRefused: isWanted == false))
        self.recorder = recorder
    }

    /// - Returns: whether there is something to be written.
    func enqueue(_ changes: [String: [MaintenanceCondition]]) -> Bool {
        state.withLock { state in
            if state.isRefused { return false }
            state.due.merge(changes) { _, last in last }
            return true
        }
    }

    /// Writes all that is due. What fails is left to the node's next change: a run never waits for it.
    func writeAll() async {
        guard await isSupported() else { return }
        while let (node, conditions) = state.withLock({ $0.due.popFirst() }) {
            do {
                try await recorder.setConditions(conditions, on: node)
            } catch ClusterAPIError.refused {
                state.withLock { $0.isRefused = true }
                return
            } catch {
                DebugLog.dropped(error)
                if Task.isCancelled { return }
            }
        }
    }

    /// A server that has no place for them may be upgraded to one that has.
    private func isSupported() async -> Bool {
        let (isSupported, isRefused) = state.withLock { ($0.isSupported, $0.isRefused) }
        if isRefused { return false }
        if isSupported == true { return true }
        guard let answer = await tryOrLog({ try await recorder.supportsConditions() }) else { return false }
        state.withLock { $0.isSupported = answer }
        return answer
    }
}
