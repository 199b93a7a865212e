import BackendAPI
import Rollout
import Support

/// Nodes that leave for good, and nodes that were given back but need a while until they take pods again.
extension RunExecutor {
    /// Does what has to be done before an event is true.
    ///
    /// - Returns: what is true in its place, where that fails.
    func finalize(_ event: RunEvent) async throws -> RunEvent {
        switch event {
        case .retired(let node): return try await retire(node)
        case .left(let node, let reason) where stateMachine.isAborting:
            guard let script = await leftoverScript(on: node) else { return event }
            return .left(node: node, reason: "\(reason), and its script still runs there (\(script.text))")
        case .finished, .aborted:
            guard let reason = try await awaitReturns() else { return event }
            return .halted(reason: reason)
        default: return event
        }
    }

    /// A step of an earlier process may still be at work on a node that an abort leaves as it is.
    private func leftoverScript(on node: String) async -> RunningScript? {
        guard stateMachine.nodes[node]?.stepBegan == true, let job = setup.jobs[node], let step = job.steps.first else {
            return nil
        }
        return await tryOrLog {
            try await withTimeout(.seconds(15)) { [shell] in
                try await shell.runningScript(like: step, on: job.target, terminate: false)
            }
        }
    }

    /// Closes a node that leaves for good, as no step on its machine may have seen to that.
    private func retire(_ node: String) async throws -> RunEvent {
        do {
            try await control.closeForMaintenance(node: node, owner: setup.run.id)
            return .retired(node: node)
        } catch let error as ClusterAPIError {
            return .nodeFailed(node: node, phase: .returning, reason: "\(error)")
        }
    }

    /// Tells of nodes that are not back when a run ends early.
    func reportMissingNodes() async throws {
        if let reason = try await awaitReturns() { report(.notice(reason)) }
    }

    /// Waits for nodes that were given back, as nobody else sees to them; Ctrl-C ends that.
    ///
    /// - Returns: which of them are not back, and what to do; nil where all are.
    private func awaitReturns() async throws -> String? {
        guard lease == .held else { return nil }
        do {
            if try await waitForReturnsOrStop() { return nil }
        } catch ClusterAPIError.unexpected(let reason) {
            return reason
        }
        try Task.checkCancellation()
        let nodes = try await control.returningNodes()
        guard let first = nodes.first else { return nil }
        let verb = nodes.count == 1 ? "is" : "are"
        return "\(nodes.joined(separator: ", ")) \(verb) not back in service yet: the next run sees to that, "
            + "or `evenkeel uncordon \(first)`"
    }

    /// - Returns: false where somebody had no time for it.
    private func waitForReturnsOrStop() async throws -> Bool {
        let count = stateMachine.isHurried ? 0 : stop.count
        return try await withThrowingTaskGroup(of: Bool.self) { group in
            group.addTask { [control] in
                try await control.waitForReturningNodes()
                return true
            }
            group.addTask { [stop] in
                await stop.next(after: count)
                return false
            }
            defer { group.cancelAll() }
            return try await group.next() ?? false
        }
    }
}
