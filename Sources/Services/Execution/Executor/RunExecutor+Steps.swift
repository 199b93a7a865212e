import BackendAPI
import ClusterModel
import Config
import Planning
import Rollout
import Support

/// Runs the steps of a playbook on a node.
extension RunExecutor {
    func performStep(_ step: Int, on node: String, rebootedFrom: String?) async throws -> [RunEvent] {
        guard let job = setup.jobs[node], step < job.steps.count else {
            return [.skipped(node: node, because: .gone)]
        }
        let version = stateMachine.run.currentWave?.version
        var stepGuard = makeStepGuard(for: "\(version.map { "\($0)/" } ?? "")\(step)", step: step, on: node)
        do {
            var before = MachineIdentity(bootID: rebootedFrom ?? "")
            if rebootedFrom == nil {
                try await stepGuard.requestPermission()
                before = try await requireMachine(of: job)
                if let events = resetIfMachineReplaced(before, on: node) { return events }
                if step == 0 { try await control.closeForMaintenance(node: node, owner: setup.run.id) }
                try await nodeChecks.machines.recordMachine(of: job)
            }
            stepGuard.bootCheck = await nodeChecks.machines.bootCheck(for: node)
            guard shouldRunSteps(on: node) else { return [] }
            let wasBegun = stateMachine.run.nodes[node]?.stepBegan == true
            stateMachine.receive(.stepStarted(node: node), at: time.now)
            let variables = job.variables(towards: version, from: stateMachine.run.cluster?.node(node)?.kubeletVersion)
            let skipGuard = stoppingAfterSkip(stepGuard, on: node)
            var report = try await runSkippableStep(job.steps[step], on: node, at: job.target) { [shell] in
                try await shell.perform(
                    job.steps[step],
                    on: job.target,
                    variables: variables,
                    rebootTimeout: job.rebootTimeout,
                    rebootedFrom: rebootedFrom,
                    stepGuard: skipGuard
                )
            }
            // A failed step has run its undo script itself. The reboot is only for a node that is to return to service.
            if report.isUndone == true, stateMachine.run.spec.undoesFailures, shouldRunSteps(on: node),
                let reboot = try await rebootIfNeeded(afterUndoOf: step, job)
            {
                (report.bootID, report.isUndone) = (reboot.bootID, reboot.outcome == .failed ? nil : true)
            }
            guard report.outcome != .failed else { return events(forFailedStep: step, on: node, report) }
            if wasBegun, report.outcome == .alreadyDone { report.wasBegunEarlier = true }
            if job.usesSSH {
                report.recordIdentity(await tryOrLog { try await shell.identity(of: job.target) }, after: before)
            }
            return [.stepFinished(node: node, step: step, report: report)]
        } catch let refusedError as PlaybookStepRefusedError {
            return refusedError.events
        } catch is PlaybookStepSkippedError {
            return []
        } catch is SupersededByNewerRunError {
            return try await handleLargerToken(on: node)
        } catch let error where error is CancellationError || error is FatalRunError || error is ClusterAPIError {
            throw error
        } catch {
            return [.nodeFailed(node: node, phase: .inMaintenance, reason: "\(error)")]
        }
    }

    /// Checks whether the node's server was replaced: a new server has a different machine ID. The playbook steps must
    /// then run again on the new server.
    ///
    /// - Returns: the events that mark the completed steps as undone. Nil if the machine ID is unchanged.
    private func resetIfMachineReplaced(_ identity: MachineIdentity, on node: String) -> [RunEvent]? {
        guard let progress = stateMachine.run.nodes[node], progress.stepsDone > 0, let known = progress.machineID,
            !identity.machineID.isEmpty, identity.machineID != known
        else { return nil }
        report(.notice("\(node) is now a different machine: its maintenance starts again"))
        return Set(progress.changedSteps + [0]).sorted(by: >).map { step in
            .undone(
                node: node,
                step: step,
                report: PlaybookStepResult(name: "gone with its machine", outcome: .alreadyDone)
            )
        }
    }

    /// Called when a node rejects a script, because the node has seen a larger fencing token.
    ///
    /// A token is the time when the Lease was acquired. A larger one means that another process took the Lease, or a
    /// clock was set back. If this run still holds the Lease, it continues with a new token.
    func handleLargerToken(on node: String) async throws -> [RunEvent] {
        lease.confirmedAt = Instant(milliseconds: 0)
        do { try await makeStepGuard(for: "", step: 0, on: node, isInService: true).requestPermission() } catch let
            refusedError
            as PlaybookStepRefusedError
        {
            return refusedError.events
        }
        let last = lease.fencingToken ?? 0
        let next = max(last + 1, time.now.milliseconds)
        guard next - last > 1000 else {
            let reason: LocalizableMessage =
                "its machine has served a later run, by the record in .evenkeel-locks there: \(SupersededByNewerRunError())"
            return [failure(on: node, reason)]
        }
        lease.fencingToken = next
        return []
    }
}

extension PlaybookStepResult {
    /// Records the node's machine ID and boot ID after a playbook step. A boot ID that differs from `before` means a
    /// reboot.
    mutating func recordIdentity(_ identity: MachineIdentity?, after before: MachineIdentity) {
        guard let identity else { return }
        if !identity.machineID.isEmpty { machineID = identity.machineID }
        if !before.bootID.isEmpty, !identity.bootID.isEmpty, identity.bootID != before.bootID {
            bootID = identity.bootID
        }
    }
}
