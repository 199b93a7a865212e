package import ClusterModel

/// The question whether a script may start on a machine now, with what the executor has found out so far.
///
/// A step asks before each script, because the previous one might have taken a long time.
package struct PermissionRequest: Sendable {
    package enum Question: Sendable {
        case confirmLease
        /// Pause, so that the watch events arrive that a suspended process has missed.
        case awaitWatch
        case restoreCordon
        /// Count the control plane's servers in the watched cluster.
        case controlPlaneQuorum
        /// Ask the members of etcd.
        case etcdQuorum
    }

    package enum Answer: Sendable {
        case lease(LeaseConfirmation)
        case watchAwaited
        case cordon(CordonOutcome)
        case controlPlane(problem: LocalizableMessage?)
        case etcd(problem: LocalizableMessage?, after: Duration)
    }

    package enum LeaseConfirmation: Sendable {
        case current
        /// It had expired since the last answer, for example because this computer slept.
        case renewedLate
        /// The renewal has left too little of the Lease's duration for the start of a script.
        case tooSlow(timeout: Duration)
        case unreachable(error: String, timeout: Duration)
    }

    package enum Decision: Sendable {
        case ask(Question)
        case grant
        /// ``RepeatChecks`` decides when the request is repeated, and for how long.
        case delay(FailedAttempt)
        /// The step ends with these events. Without any, the run may request it again.
        case refuse([RunEvent], notice: String? = nil)
    }

    /// What the cluster has shown is outdated after this time.
    package static let maxAnswerAge: Duration = .seconds(5)

    /// A node, or a running task.
    let name: String
    /// True if the script runs while the node still has its pods.
    let isInService: Bool
    /// Set this before each decision.
    package var isWatchStale = false
    private(set) var firstLease: LeaseConfirmation?
    private(set) var hasAwaitedWatch = false
    private(set) var cordon: CordonOutcome?
    /// The inner value is nil if the answer names no problem.
    private(set) var controlPlaneProblem: LocalizableMessage??
    private(set) var etcdProblem: LocalizableMessage??
    /// The confirmation after all other answers.
    private(set) var lastLease: LeaseConfirmation?

    package init(on name: String, isInService: Bool) { (self.name, self.isInService) = (name, isInService) }

    package mutating func add(_ answer: Answer) {
        lastLease = nil
        switch answer {
        case .lease(let lease): if firstLease == nil { firstLease = lease } else { lastLease = lease }
        case .watchAwaited: hasAwaitedWatch = true
        case .cordon(let outcome): cordon = outcome
        case .controlPlane(let problem): controlPlaneProblem = .some(problem)
        case .etcd(let problem, let time):
            etcdProblem = .some(problem)
            if problem == nil, time >= Self.maxAnswerAge { (cordon, controlPlaneProblem) = (nil, nil) }
        }
    }

    package func decision(in run: RunView) -> Decision {
        for rule in Rules.permission { if let decision = rule.decide(on: self, in: run) { return decision } }
        return .grant
    }

    /// Returns the events that end a step whose start was delayed. Nil if the step goes on waiting.
    package func refusal(after attempt: FailedAttempt, in run: RunView) -> [RunEvent]? {
        let isTaskUntouched = run.runningTask(named: name).map { run.recorded.progress(of: $0).startedAt == nil }
        let isNeedless = isTaskUntouched ?? run.nodes[name]?.isUntouched ?? true
        let isOver = run.recorded.stopsAfterCurrentStep || run.stopReason != nil && isNeedless
        if isOver || !run.shouldRunSteps(on: name) || run.session.surprises.lostAPI.isOverdue(name, in: run) {
            return []
        }
        guard hasTimedOut(attempt, in: run), attempt.kind != .noData else { return nil }
        return [run.failure(on: name, "the next playbook step is not safe to run: \(attempt.reason)")]
    }

    /// True if the API has stayed away for so long that the whole run has to halt.
    package func hasLostAPI(after attempt: FailedAttempt, in run: RunView) -> Bool {
        attempt.kind == .noData && hasTimedOut(attempt, in: run)
    }

    private func hasTimedOut(_ attempt: FailedAttempt, in run: RunView) -> Bool {
        run.attempts(of: .recheckPermission(name: name)).map { $0.isLast && $0.last.kind == attempt.kind } ?? false
    }
}
