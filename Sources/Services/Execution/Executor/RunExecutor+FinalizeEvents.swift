import BackendAPI
import Rollout
import Support

/// Handles nodes that are removed permanently, and uncordoned nodes that need some time before they accept pods.
extension RunExecutor {
    /// Some events may be written to the journal only after extra work. This method does that work. For example, before
    /// the event `.finished`, it waits until all uncordoned nodes accept pods again.
    ///
    /// - Returns: the event to write. If the work fails, an event that reports the failure.
    func finalize(_ event: RunEvent) async throws -> RunEvent {
        switch event {
        case .retired(let node): return try await retire(node)
        case .leftCordoned(let node, let reason) where stateMachine.isAborting:
            guard let script = await leftoverScript(on: node) else { return event }
            return .leftCordoned(node: node, reason: "\(reason), and its script still runs there (\(script.text))")
        case .finished, .aborted:
            guard let reason = try await awaitReturns() else { return event }
            return .halted(reason: reason)
        default: return event
        }
    }

    /// An earlier Evenkeel process may have started a playbook script on the node. Returns that script if it is still
    /// executing. If an abort leaves the node cordoned, the message to the user names the script.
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

    /// Prepares a node for its permanent removal: stops whatever still runs on it, such as Amazon ECS daemon tasks.
    /// Normally Evenkeel stops such tasks before the node's first playbook step. But a removal may have no playbook
    /// steps, so the tasks are stopped here.
    private func retire(_ node: String) async throws -> RunEvent {
        do {
            try await control.closeForMaintenance(node: node, owner: setup.run.id)
            return .retired(node: node)
        } catch let error as ClusterAPIError {
            return .nodeFailed(node: node, phase: .returning, reason: "\(error)")
        }
    }

    /// When a run ends early, reports the nodes that are uncordoned but do not accept pods yet.
    func reportMissingNodes() async throws {
        if let reason = try await awaitReturns() { report(.notice(reason)) }
    }

    /// Waits until the uncordoned nodes accept pods again. Ctrl-C ends the waiting.
    ///
    /// The run must not end earlier. After its end, no Evenkeel process would finish returning these nodes to service.
    ///
    /// - Returns: nil if all nodes accept pods. Otherwise a message that names the other nodes and gives advice.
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

    /// Waits until the uncordoned nodes accept pods again.
    ///
    /// - Returns: false if the user pressed Ctrl-C first.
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
