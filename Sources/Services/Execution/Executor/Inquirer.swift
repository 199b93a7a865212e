import BackendAPI
import ClusterModel
import NodeAPI
import Rollout
import Support

/// Answers the questions of an ``Inquiry``.
actor Inquirer: RunPart {
    unowned let executor: RunExecutor
    private let lease: RunLease
    private let scripts: ScriptSupervisor
    private let machines: MachineCheck

    init(_ executor: RunExecutor, lease: RunLease, scripts: ScriptSupervisor, machines: MachineCheck) {
        self.executor = executor
        self.lease = lease
        self.scripts = scripts
        self.machines = machines
    }

    func answer(_ inquiry: Inquiry) async throws -> Inquiry.Answers {
        var answers = Inquiry.Answers()
        for question in inquiry.questions {
            switch question {
            case .closeNode(let node): answers.closingError = try await errorOfClosing(node)
            case .runningScript(let node, let step):
                guard let job = setup.jobs[node] else { continue }
                answers.script = try await scripts.earlierScript(of: job, step: step, terminate: false)
            case .kubeletWarning(let pod, let uid):
                answers.kubeletWarning = await tryOrLog {
                    try await checks.probePods?.kubeletWarning(about: pod, uid: uid)
                }
            case .suspects(let machine): answers.suspects = await machines.suspects(on: machine)
            case .logs(let machine, let pod): await machines.saveLogs(on: machine, podUID: pod)
            case .login(let machine):
                guard let job = setup.jobs[machine], job.usesSSH else { continue }
                answers.isMachineUnreachable = await tryOrLog { try await shell.checkConnection(job.target) } == nil
            case .versions: try await machines.recordVersionsOfUnfinishedMachines()
            case .returningNodes: answers.unfinishedReturn = try await awaitReturns()
            }
        }
        return answers
    }

    /// When a run ends early, reports the nodes that are uncordoned but do not accept pods yet.
    func reportMissingNodes() async throws {
        if let reason = try await awaitReturns() { report(.notice("\(reason)")) }
    }

    private func errorOfClosing(_ node: String) async throws -> String? {
        do {
            try await control.closeForMaintenance(node: node, owner: setup.run.id)
            return nil
        } catch let error where error is ClusterAPIError || error is NodeStillServingError { return "\(error)" }
    }

    /// Waits until the uncordoned nodes accept pods again, or until Ctrl-C. The run must not end earlier, because no
    /// other process would finish returning these nodes to service.
    ///
    /// - Returns: a message about the nodes that still accept no pods, or nil.
    private func awaitReturns() async throws -> LocalizableMessage? {
        guard await lease.isHeld else { return nil }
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
        return """
            \(state). The next run will complete the return to service automatically; to do it now, start with \
            `evenkeel uncordon \(first)`
            """
    }

    /// Waits until the uncordoned nodes accept pods again.
    ///
    /// - Returns: false if the user pressed Ctrl-C first.
    private func waitForReturnsOrStop() async throws -> Bool {
        let count = run.recorded.stopsAfterCurrentStep ? 0 : executor.stop.count
        return try await withThrowingTaskGroup(of: Bool.self) { group in
            group.addTask { [control] in
                try await control.waitForReturningNodes()
                return true
            }
            group.addTask { [stop = executor.stop] in
                await stop.waitForRequest(after: count)
                return false
            }
            defer { group.cancelAll() }
            return try await group.next() ?? false
        }
    }
}
