import BackendAPI
import ClusterModel
package import Config
import Planning
import Rollout
import Support

/// Undoes the steps of a playbook on a node.
extension RunExecutor {
    /// Runs the step's undo script, and the reboot that it asks for. Without an undo script, there is nothing to undo.
    func undo(_ step: Int, on node: String) async throws -> [RunEvent] {
        func notUndone(_ name: String, _ reason: LocalizableMessage) -> [RunEvent] {
            let report = PlaybookStepResult(name: name, outcome: .failed, failure: reason)
            return [.undone(node: node, step: step, report: report), .leftCordoned(node: node, reason: reason)]
        }
        guard let job = setup.jobs[node], step < job.steps.count else {
            return notUndone("undo", "its steps are not known any more")
        }
        let done = job.steps[step]
        let name = "undo of \(done.name)"
        guard let script = done.undo else {
            return [.undone(node: node, step: step, report: PlaybookStepResult(name: name, outcome: .alreadyDone))]
        }
        do {
            // A step without a reboot has a boot ID only if a crash has interrupted the reboot of its undo.
            let rebootedFrom = done.reboot ? nil : stateMachine.run.nodes[node]?.rebootedFrom
            var report = PlaybookStepResult(name: name, outcome: .done)
            if rebootedFrom == nil {
                try await beginUndo(of: step, job)
                let undo = PlaybookStep(
                    name: name,
                    run: script,
                    timeout: done.timeout,
                    become: done.become,
                    location: done.location
                )
                report = try await perform(undo, undoing: step, of: job, rebootedFrom: nil)
            }
            if report.outcome != .failed,
                let reboot = try await rebootIfNeeded(afterUndoOf: step, job, rebootedFrom: rebootedFrom)
            {
                report = reboot
            }
            try await nodeChecks.machines.recordVersions(on: node)
            let undone = RunEvent.undone(node: node, step: step, report: report)
            guard report.outcome == .failed else { return [undone] }
            return [undone, .leftCordoned(node: node, reason: "\u{201C}\(name)\u{201D}: \(report.cause)")]
        } catch is PlaybookStepSkippedError {
            return notUndone(name, "it was ended before it had begun, or its machine does not answer")
        } catch let refusedError as PlaybookStepRefusedError {
            return refusedError.events
        } catch let error where error is CancellationError || error is FatalRunError || error is ClusterAPIError {
            throw error
        } catch {
            return notUndone(name, "\(error)")
        }
    }

    /// Returns nil if the undo script has not asked for a reboot, or if the machine needs none.
    func rebootIfNeeded(
        afterUndoOf step: Int,
        _ job: NodePlaybookSteps,
        rebootedFrom: String? = nil
    ) async throws -> PlaybookStepResult? {
        if rebootedFrom == nil {
            guard job.steps[step].location == .node, try await checks.machines?.needsRebootAfterUndo(job) == true else {
                return nil
            }
        }
        let reboot = PlaybookStep(name: "undo of \(job.steps[step].name)", reboot: true)
        var report = try await perform(reboot, undoing: step, of: job, rebootedFrom: rebootedFrom)
        let before = MachineIdentity(bootID: stateMachine.run.nodes[job.target.node]?.rebootedFrom ?? "")
        report.recordIdentity(await tryOrLog { try await shell.identity(of: job.target) }, after: before)
        return report
    }

    private func beginUndo(of step: Int, _ job: NodePlaybookSteps) async throws {
        let node = job.target.node
        try await undoGuard(for: step, on: node).requestPermission()
        _ = try await requireMachine(of: job)
        try await nodeChecks.machines.recordVersions(on: node)
        if stateMachine.run.nodes[node]?.hasFailedInService == true {
            try await control.closeForMaintenance(node: node, owner: setup.run.id)
            // The machine still has its record from before the steps, so the undo is compared with that state too.
            if checks.machines != nil, job.logsIn,
                stateMachine.run.recorded.skippedChecks[.machine]?.contains(node) != true
            {
                try await recordEvent(.machineRecorded(node: node))
            }
        }
        try await recordEvent(.undoing(node: node, step: step))
    }

    private func undoGuard(for step: Int, on node: String) async -> PlaybookStepPermissionCallbacks {
        var stepGuard = makeStepGuard(for: "\(step)/undo", step: step, on: node)
        stepGuard.bootCheck = await nodeChecks.machines.bootCheck(for: node)
        return stepGuard
    }

    private func perform(
        _ work: PlaybookStep,
        undoing step: Int,
        of job: NodePlaybookSteps,
        rebootedFrom: String?
    ) async throws -> PlaybookStepResult {
        let node = job.target.node
        let stepGuard = await undoGuard(for: step, on: node)
        let variables = job.variables(
            towards: stateMachine.run.currentWave?.version,
            from: stateMachine.run.cluster?.node(node)?.kubeletVersion
        )
        return try await runSkippableStep(work, on: node, at: job.target) { [shell] in
            try await shell.perform(
                work,
                on: job.target,
                variables: variables,
                rebootTimeout: job.rebootTimeout,
                rebootedFrom: rebootedFrom,
                stepGuard: stepGuard
            )
        }
    }
}

extension PlaybookStep {
    /// True if the step can be undone: it has an undo script, or makes no permanent change.
    package var isUndoable: Bool { undo != nil || (run == nil && uploads.isEmpty) }
}
