import BackendAPI
import ClusterModel
import Config
import Planning
import Rollout
import Support

/// Runs tasks between waves. A task is a one-time playbook step, or the maintenance of a machine outside the cluster.
extension RunExecutor {
    /// Runs the remaining steps of the task.
    ///
    /// - Returns: the event that ends the task. Empty if the task was interrupted, and can be continued.
    func run(_ task: BetweenWavesTask) async throws -> [RunEvent] {
        guard let job = job(for: task) else {
            return [.taskFailed(task: task, reason: "the playbook does not have it")]
        }
        defer { stepWaits[task.name] = nil }
        do {
            if stateMachine.run.recorded.progress(of: task).startedAt == nil {
                if !preparedTasks.contains(task), let events = try await prepare(task, job) { return events }
                try await makeStepGuard(for: task, step: 0).requestPermission()
                if task.machine != nil { try await nodeChecks.machines.recordMachine(of: job) }
                guard stateMachine.run.stopReason == nil else { return [] }
                try await recordEvent(.taskStarted(task: task))
            }
            for index in job.steps.indices.dropFirst(stateMachine.run.recorded.progress(of: task).stepsDone) {
                if stateMachine.run.recorded.stopsAfterCurrentStep || !shouldRunSteps(on: task.name) { return [] }
                if stateMachine.run.stopReason == nil, WindowWaits.isPausedByWindow(at: time.now, in: stateMachine.run)
                {
                    return []
                }
                let report = try await performStep(index, of: task, job)
                try await recordEvent(.taskStepFinished(task: task, step: index, report: report))
                guard report.outcome == .failed else { continue }
                // A skip ends the script, which then looks like a failure.
                guard shouldRunSteps(on: task.name) else { return [] }
                return [.taskFailed(task: task, reason: task.machine == nil ? report.cause : report.failureMessage)]
            }
            guard task.machine != nil else { return [.taskFinished(task: task)] }
            if let reason = try await reasonNotRejoined(of: task.name) { throw FailedAttempt(.pending, reason) }
            return try await nodeChecks.verifier.compareMachine(of: task.name) + [.taskFinished(task: task)]
        } catch let attempt as FailedAttempt {
            throw attempt
        } catch let refusedError as PlaybookStepRefusedError {
            return refusedError.events
        } catch is PlaybookStepSkippedError {
            return []
        } catch is SupersededByNewerRunError {
            return try await handleLargerToken(on: task.name)
        } catch let error where error is CancellationError || error is FatalRunError || error is ClusterAPIError {
            throw error
        } catch {
            return [.taskFailed(task: task, reason: "\(error)")]
        }
    }

    /// Returns the steps of the task, with the variables of its version.
    func job(for task: BetweenWavesTask) -> NodePlaybookSteps? {
        let isOfTask = { (step: PlaybookStep) in task.machine != nil || step.name == task.name }
        let candidates = task.machine == nil ? setup.onceJobs : [setup.jobs[task.name]].compactMap(\.self)
        guard var job = candidates.first(where: { $0.steps.contains(where: isOfTask) }) else { return nil }
        job.steps = job.steps.filter(isOfTask)
        job.variables = job.variables(towards: task.version, from: task.fromVersion)
        return job
    }

    /// Checks whether the machine needs maintenance. On the first visit, also prepares the machine for all remaining
    /// versions.
    ///
    /// - Returns: the event for a skipped or failed `task`, or nil if it may start. No event after preparation steps:
    ///   they take time, so the window and the gates must be checked again.
    private func prepare(_ task: BetweenWavesTask, _ job: NodePlaybookSteps) async throws -> [RunEvent]? {
        let tasksOfMachine = stateMachine.run.spec.tasks.filter { $0.machine != nil && $0.machine == task.machine }
        let isFirstWork = tasksOfMachine.allSatisfy { stateMachine.run.recorded.progress(of: $0).startedAt == nil }
        if task.machine != nil, isFirstWork, let reason = setup.unreachableNodes[task.name] {
            return [.taskFailed(task: task, reason: LocalizableMessage(reason))]
        }
        let answer = try await PlaybookStepResult.needed(by: job.needed) {
            try await shell.checkNeeded(script: $0, on: job.target, variables: job.variables)
        }
        if answer.outcome == .alreadyDone { return [.taskSkipped(task: task, reason: NodeSkipReason.notNeeded.text)] }
        if answer.outcome == .failed { return [.taskFailed(task: task, reason: answer.failureMessage)] }
        guard isFirstWork, !job.preparations.isEmpty else { return nil }
        for hop in tasksOfMachine.drop(while: { $0 != task }) {
            let variables = job.variables(towards: hop.version, from: hop.fromVersion)
            for (index, step) in job.preparations.enumerated() {
                if stateMachine.run.stopReason != nil { throw PlaybookStepRefusedError(events: []) }
                let report = try await runSkippableStep(step, on: task.name, at: job.target) {
                    try await self.perform(step, of: job, variables, as: "prepare/\(hop.scriptID)/\(index)")
                }
                guard shouldRunSteps(on: task.name) else { throw PlaybookStepSkippedError() }
                if report.outcome == .failed { return [.taskFailed(task: task, reason: report.failureMessage)] }
            }
        }
        preparedTasks.insert(task)
        stateMachine.receive(.taskPrepared, at: time.now)
        return []
    }

    private func performStep(
        _ index: Int,
        of task: BetweenWavesTask,
        _ job: NodePlaybookSteps
    ) async throws -> PlaybookStepResult {
        let stepGuard = await makeStepGuard(for: task, step: index)
        let rebootedFrom = stateMachine.run.recorded.progress(of: task).rebootedFrom
        return try await runSkippableStep(job.steps[index], on: task.name, at: job.target) { [shell] in
            try await shell.perform(
                job.steps[index],
                on: job.target,
                variables: job.variables,
                rebootTimeout: job.rebootTimeout,
                rebootedFrom: rebootedFrom,
                stepGuard: stepGuard
            )
        }
    }

    /// Creates the safety checks that run before each script of a task (work between waves). If the task maintains a
    /// machine, the etcd quorum is checked too.
    private func makeStepGuard(for task: BetweenWavesTask, step: Int) async -> PlaybookStepPermissionCallbacks {
        var stepGuard = makeStepGuard(
            for: "task/\(task.scriptID)/\(step)",
            step: step,
            on: task.name,
            isInService: task.machine == nil
        )
        stepGuard.bootCheck = await nodeChecks.machines.bootCheck(for: task.name)
        stepGuard.willReboot = { bootID in try await self.recordEvent(.taskRebooting(task: task, bootID: bootID)) }
        return stoppingAfterSkip(stepGuard, on: task.name)
    }

    /// The machine's etcd member must be healthy again, before the next member may leave.
    private func reasonNotRejoined(of machine: String) async throws -> LocalizableMessage? {
        guard let cluster = stateMachine.run.cluster else { return "the cluster cannot be seen" }
        return try await checks.quorum?.reasonNotRejoined(of: machine, in: cluster.snapshot)
    }

    /// Returns a failure event: `.taskFailed` if `name` is a running task, otherwise `.nodeFailed`.
    func failure(on name: String, _ reason: LocalizableMessage) -> RunEvent {
        stateMachine.run.runningTask(named: name).map { .taskFailed(task: $0, reason: reason) }
            ?? .nodeFailed(node: name, phase: .inMaintenance, reason: reason)
    }

    /// Skips the machines that Evenkeel cannot use now. An upgrade skips none: there, such a machine fails at its turn.
    func skipUnreachableMachines() async throws {
        for task in stateMachine.run.recorded.remainingTasks
        where stateMachine.run.recorded.progress(of: task).startedAt == nil {
            guard task.machine != nil, task.version == nil, let reason = setup.unreachableNodes[task.name] else {
                continue
            }
            try await recordEvent(.taskSkipped(task: task, reason: NodeSkipReason.unreachable(reason).text))
        }
    }

    /// Names the task that an abort leaves half done.
    func reportUnfinishedTasks() {
        for task in stateMachine.run.recorded.remainingTasks
        where stateMachine.run.recorded.progress(of: task).startedAt != nil {
            report(.notice("\(task.title) has started and is not finished: an abort does not undo it"))
        }
    }
}

extension BetweenWavesTask {
    /// The ID of this task's scripts. A machine stores the ID of the last script it ran.
    fileprivate var scriptID: String {
        // That record drops spaces, so they are encoded.
        "\(version?.description ?? "")/\(name.replacing(" ", with: "%20"))"
    }
}
