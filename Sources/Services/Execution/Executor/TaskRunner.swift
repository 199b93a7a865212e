import ClusterModel
import Config
import NodeAPI
import PlanModel
import Rollout
import Support

/// Runs tasks between waves. A task is a one-time playbook step, or the maintenance of a machine outside the cluster.
actor TaskRunner: RunPart {
    unowned let executor: RunExecutor
    private let guards: StepGuard
    private let scripts: ScriptSupervisor
    private let preparer: NodePreparer
    private let machines: MachineCheck
    private let verifier: NodeVerifier
    /// The tasks whose preparation steps this process has run.
    private var preparedTasks: Set<BetweenWavesTask> = []

    init(
        _ executor: RunExecutor,
        guards: StepGuard,
        scripts: ScriptSupervisor,
        preparer: NodePreparer,
        machines: MachineCheck,
        verifier: NodeVerifier
    ) {
        self.executor = executor
        self.guards = guards
        self.scripts = scripts
        self.preparer = preparer
        self.machines = machines
        self.verifier = verifier
    }

    /// Runs the remaining steps of the task.
    ///
    /// - Returns: the event that ends the task. Empty if the task was interrupted, and can be continued.
    func perform(_ task: BetweenWavesTask) async throws -> [RunEvent] {
        guard let job = job(for: task) else { return TaskVerdict.events(after: .unknownWork, of: task) }
        return try await guards.supervise(task.name) {
            try await self.perform(task, job)
        } ifInterrupted: {
            TaskVerdict.events(after: $0, of: task)
        }
    }

    /// Looks for the script that an earlier process has left running for a task that is given up.
    func checkEarlierScript(of task: BetweenWavesTask) async throws -> [RunEvent] {
        var script = EarlierScript.ended
        let (job, step) = (job(for: task), run.recorded.progress(of: task).stepsDone)
        if let job {
            script = try await scripts.earlierScript(of: job, step: step, terminate: !run.shouldRunSteps(on: task.name))
        }
        let timeout = (job?.steps.map(\.timeout).max() ?? .zero) + RemoteScriptRenderer.killDelay
        do {
            let halt = try TaskVerdict.halt(
                for: script,
                of: task,
                timeout: timeout,
                isStopRequested: executor.stop.count > 0
            )
            if let halt { return [halt] }
        } catch {
            if run.attempts(of: .awaitScript(task: task)) == nil {
                report(.notice("\(task.title): \(error.reason); waiting for it to finish"))
            }
            throw error
        }
        if let reason = script.text { report(.notice("\(task.title): \(reason)")) }
        tell(.scriptEnded(task))
        return []
    }

    /// Names the task that an abort leaves half done.
    func reportUnfinishedTasks() {
        for task in run.recorded.remainingTasks
        where run.recorded.progress(of: task).startedAt != nil {
            report(.notice("work on \(task.title) started but did not finish; aborting the run does not roll it back"))
        }
    }

    private func perform(_ task: BetweenWavesTask, _ job: NodePlaybookSteps) async throws -> [RunEvent] {
        if run.recorded.progress(of: task).startedAt == nil {
            if !preparedTasks.contains(task), let events = try await prepare(task, job) { return events }
            try await makeStepGuard(for: task, step: 0).requestPermission()
            if task.machine != nil { try await machines.recordMachine(of: job) }
            guard run.stopReason == nil else { return [] }
            try await record(.taskStarted(task: task))
        }
        for index in job.steps.indices.dropFirst(run.recorded.progress(of: task).stepsDone) {
            guard TaskVerdict.mayContinue(task, in: run, at: time.now) else { return [] }
            let report = try await scripts.perform(
                job.steps[index],
                of: job,
                inTask: task.name,
                variables: job.variables,
                rebootedFrom: run.recorded.progress(of: task).rebootedFrom,
                guardedBy: makeStepGuard(for: task, step: index)
            )
            try await record(.taskStepFinished(task: task, step: index, report: report))
            if let events = TaskVerdict.events(afterStep: report, of: task, in: run) { return events }
        }
        guard task.machine != nil else { return [.taskFinished(task: task)] }
        try TaskVerdict.requireRejoined(problem: await reasonNotRejoined(of: task.name))
        return try await verifier.compareMachine(of: task.name) + [.taskFinished(task: task)]
    }

    /// Returns the steps of the task, with the variables of its version.
    private func job(for task: BetweenWavesTask) -> NodePlaybookSteps? {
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
        let tasksOfMachine = run.spec.tasks.filter { $0.machine != nil && $0.machine == task.machine }
        let isFirstWork = tasksOfMachine.allSatisfy { run.recorded.progress(of: $0).startedAt == nil }
        if task.machine != nil, isFirstWork, let reason = setup.unreachableNodes[task.name] {
            return TaskVerdict.events(ifUnreachable: task, because: reason)
        }
        let answer = try await PlaybookStepResult.needed(by: job.needed) {
            try await shell.checkNeeded(script: $0, on: job.target, variables: job.variables)
        }
        if let events = TaskVerdict.events(afterNeeded: answer, of: task) { return events }
        guard isFirstWork, !job.preparations.isEmpty else { return nil }
        for hop in tasksOfMachine.drop(while: { $0 != task }) {
            let variables = job.variables(towards: hop.version, from: hop.fromVersion)
            for (index, step) in job.preparations.enumerated() {
                if run.stopReason != nil { throw PlaybookStepRefusedError(events: []) }
                let report = try await preparer.perform(
                    step,
                    of: job,
                    variables,
                    as: "prepare/\(hop.scriptID)/\(index)"
                )
                guard run.shouldRunSteps(on: task.name) else { throw PlaybookStepSkippedError() }
                if let events = TaskVerdict.events(afterPreparationStep: report, of: task) { return events }
            }
        }
        preparedTasks.insert(task)
        tell(.taskPrepared)
        return []
    }

    /// Creates the safety checks that run before each script of a task (work between waves). If the task maintains a
    /// machine, the etcd quorum is checked too.
    private func makeStepGuard(for task: BetweenWavesTask, step: Int) async -> PlaybookStepPermissionCallbacks {
        var stepGuard = await guards.makeStepGuard(
            for: "task/\(task.scriptID)/\(step)",
            step: step,
            on: task.name,
            isInService: task.machine == nil
        )
        stepGuard.bootCheck = await machines.bootCheck(for: task.name)
        stepGuard.willReboot = { bootID in try await self.record(.taskRebooting(task: task, bootID: bootID)) }
        return await guards.stoppingAfterSkip(stepGuard, on: task.name)
    }

    private func reasonNotRejoined(of machine: String) async throws -> LocalizableMessage? {
        guard let cluster = run.cluster else { return "the cluster is unreachable" }
        return try await checks.quorum?.reasonNotRejoined(of: machine, in: cluster.snapshot)
    }
}

extension BetweenWavesTask {
    /// The ID of this task's scripts. A machine stores the ID of the last script it ran.
    fileprivate var scriptID: String {
        // That record drops spaces, so they are encoded.
        "\(version?.description ?? "")/\(name.replacing(" ", with: "%20"))"
    }
}
