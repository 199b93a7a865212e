import BackendAPI
import Support
import Synchronization

/// Writes the conditions that show the progress of maintenance into the status of nodes. Writes in the background. If
/// the API server is slow, only the latest conditions of a node are written.
final class NodeConditionWriter: Sendable {
    private struct MutexProtectedState: Sendable {
        /// The conditions that still have to be written, by node.
        var due: [String: [MaintenanceNodeCondition]] = [:]
        /// True if the cluster supports maintenance conditions. Nil until that was checked.
        var isSupported: Bool?
        /// True if no node conditions are written, because the feature is turned off or the user lacks the permission.
        var isRefused = false
        var versionChecks = 0
    }

    private let state: Mutex<MutexProtectedState>
    private let recorder: any EventRecorder

    /// Creates a writer of node conditions.
    ///
    /// - Parameter isWanted: whether to write the conditions. If nil, they are written only if the cluster's version
    ///   supports them.
    init(on recorder: any EventRecorder, isWanted: Bool?) {
        state = Mutex(MutexProtectedState(isSupported: isWanted == true ? true : nil, isRefused: isWanted == false))
        self.recorder = recorder
    }

    /// Queues new node conditions for writing, by node name.
    ///
    /// - Returns: false if the conditions are not written, because the feature is turned off or the permission is
    ///   missing.
    func enqueue(_ changes: [String: [MaintenanceNodeCondition]]) -> Bool {
        state.withLock { state in
            if state.isRefused { return false }
            state.due.merge(changes) { _, last in last }
            return true
        }
    }

    /// Writes all pending node conditions. A failed write is not retried until the node's conditions change again. A
    /// run never waits for these writes.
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

    /// True if the cluster supports maintenance conditions. A result of false is not cached, because the API server
    /// might be upgraded during the run.
    private func isSupported() async -> Bool {
        let (isSupported, isRefused) = state.withLock { ($0.isSupported, $0.isRefused) }
        if isRefused { return false }
        if isSupported == true { return true }
        // A large run has thousands of changes, so after the first ones only each twentieth asks.
        let count = state.withLock { state in
            state.versionChecks += 1
            return state.versionChecks
        }
        guard count <= 40 || count.isMultiple(of: 20),
            let answer = await tryOrLog({ try await recorder.supportsConditions() })
        else { return false }
        state.withLock { $0.isSupported = answer }
        return answer
    }
}
