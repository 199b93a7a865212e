package import ClusterModel
package import PlanModel

/// Whether a script that an earlier process has started is still running.
package enum EarlierScript: Sendable {
    case ended
    case running(process: LocalizableMessage)
    case unknown

    package var text: LocalizableMessage? {
        switch self {
        case .ended: nil
        case .running(let process): "the step's script is still running on the machine (\(process))"
        case .unknown: "the step's script may still be running"
        }
    }
}

/// Tells what follows from the scripts of a task between waves.
package enum TaskVerdict {
    /// An upgrade skips no machine that Evenkeel cannot use. Such a machine fails at its turn.
    package static func events(ifUnreachable task: BetweenWavesTask, because reason: String) -> [RunEvent] {
        [.taskFailed(task: task, reason: LocalizableMessage(reason))]
    }

    /// Nil if the task has to run.
    package static func events(afterNeeded answer: PlaybookStepResult, of task: BetweenWavesTask) -> [RunEvent]? {
        if answer.outcome == .alreadyDone { return [.taskSkipped(task: task, reason: NodeSkipReason.notNeeded.text)] }
        return events(afterPreparationStep: answer, of: task)
    }

    /// Nil if the task goes on.
    package static func events(
        afterPreparationStep report: PlaybookStepResult,
        of task: BetweenWavesTask
    ) -> [RunEvent]? {
        report.outcome == .failed ? [.taskFailed(task: task, reason: report.failureMessage)] : nil
    }

    /// False if the task has to stop before its next step. It can be continued later.
    package static func mayContinue(_ task: BetweenWavesTask, in run: RunView, at now: Instant) -> Bool {
        if run.recorded.stopsAfterCurrentStep || !run.shouldRunSteps(on: task.name) { return false }
        return run.stopReason != nil || !WindowWaits.isPausedByWindow(at: now, in: run)
    }

    /// Nil if the task goes on.
    package static func events(
        afterStep report: PlaybookStepResult,
        of task: BetweenWavesTask,
        in run: RunView
    ) -> [RunEvent]? {
        guard report.outcome == .failed else { return nil }
        // A skip ends the script, which then looks like a failure.
        guard run.shouldRunSteps(on: task.name) else { return [] }
        return [.taskFailed(task: task, reason: task.machine == nil ? report.cause : report.failureMessage)]
    }

    package static func events(after interruption: StepVerdict.Interruption, of task: BetweenWavesTask) -> [RunEvent] {
        switch interruption {
        case .unknownWork: [.taskFailed(task: task, reason: "the playbook no longer defines this task")]
        case .skipped: []
        case .fencedOut(let error): [.taskFailed(task: task, reason: StepVerdict.reason(ifFencedOut: error))]
        case .error(let error): [.taskFailed(task: task, reason: "\(error)")]
        }
    }

    /// The machine's etcd member must be healthy again, before the next member may leave.
    package static func requireRejoined(problem: LocalizableMessage?) throws(FailedAttempt) {
        if let problem { throw FailedAttempt(.pending, problem) }
    }

    /// Judges the script of a task that is given up. A machine that does not answer must not keep a user from that.
    ///
    /// - Returns: nil if the run goes on, or a halt if a user has stopped the wait.
    /// - Throws: while the run waits for the script.
    package static func halt(
        for script: EarlierScript,
        of task: BetweenWavesTask,
        timeout: Duration,
        isStopRequested: Bool
    ) throws(FailedAttempt) -> RunEvent? {
        guard case .running = script, let reason = script.text else { return nil }
        guard isStopRequested else { throw FailedAttempt(.pending, reason, timeout: timeout) }
        return .halted(reason: "\(task.title): \(reason)")
    }
}
