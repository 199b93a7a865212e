import BackendAPI
import ClusterModel
import Config
import NodeAPI
import PlanModel
import Rollout
import Support

/// Runs the steps of a playbook on a cordoned node, and their undo scripts.
actor StepRunner: RunPart {
    unowned let executor: RunExecutor
    private let guards: StepGuard
    private let scripts: ScriptSupervisor
    private let machines: MachineCheck
    private let kernels: KernelWorker

    init(
        _ executor: RunExecutor,
        guards: StepGuard,
        scripts: ScriptSupervisor,
        machines: MachineCheck,
        kernels: KernelWorker
    ) {
        self.executor = executor
        self.guards = guards
        self.scripts = scripts
        self.machines = machines
        self.kernels = kernels
    }

    func performStep(_ step: Int, on node: String, rebootedFrom: String?) async throws -> [RunEvent] {
        guard let job = setup.jobs[node], step < job.steps.count else {
            return StepVerdict.events(after: .unknownWork, on: node, in: .inMaintenance)
        }
        return try await guards.supervise(node) {
            try await self.perform(step, of: job, rebootedFrom: rebootedFrom)
        } ifInterrupted: {
            StepVerdict.events(after: $0, on: node, in: .inMaintenance)
        }
    }

    /// Runs the step's undo script, and the reboot that it asks for. Without an undo script, there is nothing to undo.
    func undo(_ step: Int, on node: String) async throws -> [RunEvent] {
        guard let job = setup.jobs[node], step < job.steps.count else {
            return StepVerdict.events(after: .unknownWork, ofUndo: "undo", of: step, on: node)
        }
        let name = "undo of \(job.steps[step].name)"
        return try await guards.supervise(node) {
            StepVerdict.events(afterUndo: name, of: step, on: node, try await self.undo(step, of: job, as: name))
        } ifInterrupted: {
            StepVerdict.events(after: $0, ofUndo: name, of: step, on: node)
        }
    }

    private func perform(_ step: Int, of job: NodePlaybookSteps, rebootedFrom: String?) async throws -> [RunEvent] {
        let (node, version) = (job.target.node, run.currentWave?.version)
        var stepGuard = await guards.makeStepGuard(
            for: "\(version.map { "\($0)/" } ?? "")\(step)",
            step: step,
            on: node
        )
        var before = MachineIdentity(bootID: rebootedFrom ?? "")
        if rebootedFrom == nil {
            try await stepGuard.requestPermission()
            before = try await awaitMachine(of: job, for: job.steps[step])
            if let events = StepVerdict.events(ifReplacedBy: before.machineID, on: node, in: run) {
                report(.notice("the machine behind \(node) was replaced; restarting maintenance on the new machine"))
                return events
            }
            if step == 0 { try await control.closeForMaintenance(node: node, owner: setup.run.id) }
            try await machines.recordMachine(of: job)
        }
        stepGuard.bootCheck = await machines.bootCheck(for: node)
        kernels.allowKexec(on: node, in: &stepGuard.bootCheck)
        guard run.shouldRunSteps(on: node) else { return [] }
        let wasBegun = run.nodes[node]?.stepBegan == true
        tell(.stepStarted(node: node))
        var work = job.steps[step]
        var variables = job.variables(towards: version, from: run.cluster?.node(node)?.kubeletVersion)
        if run.nodes[node]?.isInPlace == true {
            // An undo and a reboot both need the drain first. A step asks for permission only after its `check`.
            (work.undo, variables[ScriptEnvironmentVariables.inPlaceName]) = (nil, "yes")
            if work.reboot {
                stepGuard.requestPermission = {
                    throw PlaybookStepRefusedError(events: InPlaceVerdict.events(beforeRebootOf: node))
                }
            }
        }
        var report = try await scripts.perform(
            work,
            of: job,
            variables: variables,
            rebootedFrom: rebootedFrom,
            guardedBy: guards.stoppingAfterSkip(stepGuard, on: node)
        )
        // A failed step has run its undo script itself. The reboot is only for a node that is to return to service.
        if report.isUndone == true, run.recorded.wantsUndo(on: node), run.shouldRunSteps(on: node),
            let reboot = try await rebootIfNeeded(afterUndoOf: step, job)
        {
            (report.bootID, report.isUndone) = (reboot.bootID, reboot.outcome == .failed ? nil : true)
        }
        if wasBegun, report.outcome == .alreadyDone { report.wasBegunEarlier = true }
        if job.usesSSH, report.outcome != .failed {
            report.recordIdentity(await tryOrLog { try await shell.identity(of: job.target) }, after: before)
        }
        return StepVerdict.events(afterStep: step, on: node, report, in: run)
    }

    /// A connection that is lost between two steps is no verdict on the node.
    private func awaitMachine(of job: NodePlaybookSteps, for step: PlaybookStep) async throws -> MachineIdentity {
        let deadline = time.now + min(step.timeout, run.spec.timeouts.nodeReady)
        while true {
            do { return try await guards.requireMachine(of: job) } catch let error as any NodeConnectionError {
                guard error.meansNodeIsAway, time.now < deadline, run.shouldRunSteps(on: job.target.node) else {
                    throw error
                }
                try await time.sleep(until: time.now + .seconds(2))
            }
        }
    }

    private func undo(_ step: Int, of job: NodePlaybookSteps, as name: String) async throws -> PlaybookStepResult {
        let (node, done) = (job.target.node, job.steps[step])
        guard let script = done.undo else { return PlaybookStepResult(name: name, outcome: .alreadyDone) }
        // A step without a reboot has a boot ID only if a crash has interrupted the reboot of its undo.
        let rebootedFrom = done.reboot ? nil : run.nodes[node]?.rebootedFrom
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
        try await machines.recordVersions(on: node)
        return report
    }

    /// Returns nil if the undo script has not asked for a reboot, or if the machine needs none.
    private func rebootIfNeeded(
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
        let before = MachineIdentity(bootID: run.nodes[job.target.node]?.rebootedFrom ?? "")
        report.recordIdentity(await tryOrLog { try await shell.identity(of: job.target) }, after: before)
        return report
    }

    private func beginUndo(of step: Int, _ job: NodePlaybookSteps) async throws {
        let node = job.target.node
        try await undoGuard(for: step, on: node).requestPermission()
        _ = try await guards.requireMachine(of: job)
        try await machines.recordVersions(on: node)
        if run.nodes[node]?.hasFailedInService == true {
            try await control.closeForMaintenance(node: node, owner: setup.run.id)
            // The machine still has its record from before the steps, so the undo is compared with that state too.
            if checks.machines != nil, job.logsIn,
                run.recorded.skippedChecks[.machine]?.contains(node) != true
            {
                try await record(.machineRecorded(node: node))
            }
        }
        try await record(.undoing(node: node, step: step))
    }

    private func undoGuard(for step: Int, on node: String) async -> PlaybookStepPermissionCallbacks {
        var stepGuard = await guards.makeStepGuard(for: "\(step)/undo", step: step, on: node)
        stepGuard.bootCheck = await machines.bootCheck(for: node)
        return stepGuard
    }

    private func perform(
        _ work: PlaybookStep,
        undoing step: Int,
        of job: NodePlaybookSteps,
        rebootedFrom: String?
    ) async throws -> PlaybookStepResult {
        let node = job.target.node
        return try await scripts.perform(
            work,
            of: job,
            variables: job.variables(towards: run.currentWave?.version, from: run.cluster?.node(node)?.kubeletVersion),
            rebootedFrom: rebootedFrom,
            guardedBy: undoGuard(for: step, on: node)
        )
    }
}
