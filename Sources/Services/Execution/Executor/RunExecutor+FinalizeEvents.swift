import BackendAPI
import ClusterModel
import Planning
import Rollout
import Support

/// Handles nodes that are removed permanently, and uncordoned nodes that need some time before they accept pods.
extension RunExecutor {
    /// Does the work that must come before an event is written to the journal. For example, before `.finished`, waits
    /// until all nodes accept pods again.
    ///
    /// - Returns: the event to write, or a failure event.
    func finalize(_ event: RunEvent) async throws -> RunEvent {
        switch event {
        case .retired(let node): return try await prepareForRemoval(node)
        case .leftCordoned(let node, let reason) where stateMachine.run.isAborting:
            guard let progress = stateMachine.run.nodes[node], progress.stepBegan, let job = setup.jobs[node],
                let note = try await earlierScript(of: job, step: progress.stepsDone, terminate: false).text
            else { return event }
            return .leftCordoned(node: node, reason: "\(reason), and \(note)")
        case .nodeFailed(let node, let phase, let reason):
            let cause = try await recordFailingPod(on: node) ?? reason
            let text = phase == .verifying ? await addingSuspects(to: cause, on: node) : cause
            return .nodeFailed(node: node, phase: phase, reason: text)
        case .taskFailed(let task, let reason) where stateMachine.run.recorded.machinesToCompare.contains(task.name):
            return .taskFailed(task: task, reason: await addingSuspects(to: reason, on: task.name))
        case .halted:
            try await nodeChecks.machines.recordVersionsOfUnfinishedMachines()
            return event
        case .finished, .aborted:
            try await nodeChecks.machines.recordVersionsOfUnfinishedMachines()
            guard let reason = try await awaitReturns() else { return event }
            return .halted(reason: reason)
        default: return event
        }
    }

    /// - Returns: a better reason for the node's failure, if only the kubelet's events tell why the pod fails.
    private func recordFailingPod(on node: String) async throws -> LocalizableMessage? {
        guard let (pod, workloads) = FailingPods.failingPod(on: node, in: stateMachine.run) else { return nil }
        try await recordEvent(.podFailed(node: node, pod: pod.id, workloads: workloads))
        guard !pod.ready, pod.startProblem == nil, pod.lastExitReason == nil,
            let warning = await tryOrLog({ try await checks.probePods?.kubeletWarning(about: pod.id, uid: pod.uid) })
        else { return nil }
        return "was uncordoned, but \(pod.id) fails there: \(warning)"
    }

    /// Stops whatever still runs on a node before its permanent removal, such as Amazon ECS daemon tasks. Normally the
    /// first playbook step triggers this cleanup, but a removal might have no steps.
    private func prepareForRemoval(_ node: String) async throws -> RunEvent {
        do {
            try await control.closeForMaintenance(node: node, owner: setup.run.id)
            return .retired(node: node)
        } catch let error as ClusterAPIError {
            return .nodeFailed(node: node, phase: .returning, reason: "\(error)")
        } catch let error as NodeStillServingError {
            return .nodeFailed(node: node, phase: .returning, reason: "\(error)")
        }
    }

    /// When a run ends early, reports the nodes that are uncordoned but do not accept pods yet.
    func reportMissingNodes() async throws {
        if let reason = try await awaitReturns() { report(.notice("\(reason)")) }
    }

    /// Waits until the uncordoned nodes accept pods again, or until Ctrl-C. The run must not end earlier, because no
    /// other process would finish returning these nodes to service.
    ///
    /// - Returns: a message about the nodes that still accept no pods, or nil.
    private func awaitReturns() async throws -> LocalizableMessage? {
        guard lease.state == .held else { return nil }
        do {
            if try await waitForReturnsOrStop() { return nil }
        } catch ClusterAPIError.unexpected(let reason) {
            return LocalizableMessage(reason)
        }
        try Task.checkCancellation()
        let nodes = try await control.returningNodes()
        guard let first = nodes.first else { return nil }
        let state: LocalizableMessage =
            nodes.count == 1
            ? "\(first) is not back in service yet" : "\(nodes.joined(separator: ", ")) are not back in service yet"
        return "\(state): the next run sees to that, "
            + "or `evenkeel uncordon \(first)`"
    }

    /// Waits until the uncordoned nodes accept pods again.
    ///
    /// - Returns: false if the user pressed Ctrl-C first.
    private func waitForReturnsOrStop() async throws -> Bool {
        let count = stateMachine.run.recorded.stopsAfterCurrentStep ? 0 : stop.count
        return try await withThrowingTaskGroup(of: Bool.self) { group in
            group.addTask { [control] in
                try await control.waitForReturningNodes()
                return true
            }
            group.addTask { [stop] in
                await stop.waitForRequest(after: count)
                return false
            }
            defer { group.cancelAll() }
            return try await group.next() ?? false
        }
    }

    private func addingSuspects(to reason: LocalizableMessage, on name: String) async -> LocalizableMessage {
        let names = await nodeChecks.machines.suspects(on: name)
        return names.isEmpty ? reason : "\(reason); the steps have changed: \(names.joined(separator: ", "))"
    }
}
