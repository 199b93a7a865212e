import BackendAPI
import ClusterModel
import PlanModel
import Rollout
import Support

/// Tells the observers of a run, such as the progress display, how far it is and what it waits for.
actor RunProgressReporter: RunPart {
    unowned let executor: RunExecutor
    /// How far the run had progressed when this process started or resumed it.
    private var start: RunStatus.ProgressAtStartOrResume?
    private var waitThrottle = WaitMessageThrottle()
    /// Why the next script cannot start yet, by node or task.
    private(set) var stepWaits: [String: WaitDescription] = [:]
    /// Since when the watch has been down. Nil while it works.
    private var watchLostAt: Instant?
    private var hasSeenCluster = false
    private lazy var conditions = MaintenanceNodeConditionTracker(of: setup.run.id)

    init(_ executor: RunExecutor) { self.executor = executor }

    /// The run tells the user what it is waiting for only after it has waited this long. Shorter delays are normal.
    private static let minReportedWait: Duration = .seconds(5)

    private var steps: RunningStepTracker { executor.steps }

    private var slowServerWait: WaitDescription? {
        run.serverSlowSince.map { WaitDescription(RunView.slowServerReason, since: $0, until: nil) }
    }

    func begin() { start = RunStatus.ProgressAtStartOrResume(at: time.now, done: run.nodeCounts.done) }

    func didReceive(_ cluster: Cluster) {
        waitThrottle.watchRestored()
        if !hasSeenCluster { conditions.begin(with: cluster) }
        (watchLostAt, hasSeenCluster) = (nil, true)
    }

    /// - Parameter since: nil if only one request has failed.
    func reportLostAPI(_ reason: LocalizableMessage, since: Instant?) {
        watchLostAt = watchLostAt ?? since
        reportWait(.watchLost(reason: reason, since: watchLostAt))
    }

    func setWait(_ wait: WaitDescription?, ofStepOn name: String) { stepWaits[name] = wait }

    func reportConditions(after event: RunEvent, at instant: Instant) {
        guard setup.showsWaitReasons else { return }
        let changes = conditions.apply(event, at: instant, in: run.recorded)
        if !changes.isEmpty { report(.conditions(changes)) }
    }

    func reportRecorded(_ event: RunEvent, at instant: Instant) {
        if case .waveAdmitted = event { waitThrottle.waveBegan() }
        endWait(after: event)
        report(.event(event, at: instant))
    }

    /// Reports an eviction, with the pod's workload, to the observers of the run's progress. Call this before the pod
    /// disappears, because the workload is read from the Pod object.
    func reportEviction(_ event: RunEvent, at instant: Instant) {
        guard let pod = event.removedPod, let node = event.node,
            let workload = run.cluster?.pod(pod)?.workload
        else { return }
        report(.evicting(pod, of: workload, from: node, at: instant))
    }

    /// Returns the current status of the run.
    func status() -> RunStatus {
        let run = run
        let numbers = run.recorded.waveNumbers
        let counts = run.nodeCounts
        let others = Set(counts.leftForUser + steps.nodes).subtracting(counts.unrecovered).sorted()
        let versionStep = run.recorded.versionStep
        noteProgress(maintained: versionStep?.maintenancesDone ?? counts.done - counts.skipped)
        var status = RunStatus(
            at: time.now,
            startedAt: setup.run.startedAt,
            wave: numbers.present,
            waves: numbers.last,
            done: counts.done,
            total: run.nodes.count,
            nodes: (counts.unrecovered + others).compactMap { self.status(of: $0, in: run) },
            wait: slowServerWait ?? run.waveWaitDescription(),
            start: start,
            task: runningTaskStatus
        )
        status.isStopping = run.stopReason == nil ? nil : true
        status.versionStep = versionStep
        return status
    }

    private func noteProgress(maintained: Int) {
        guard start?.latest?.maintained != maintained else { return }
        // Nodes that were drained before a resume finish unusually fast, so the time estimate leaves them out.
        let atStart =
            start?.latest?.maintainedAtStart
            ?? maintained
            + run.nodes.values.count { [.inMaintenance, .verifying, .returning].contains($0.phase) }
        let latest = RunStatus.LatestProgress(at: time.now, maintained: maintained, maintainedAtStart: atStart)
        start?.latest = latest
    }

    private var runningTaskStatus: RunningBetweenWavesTaskStatus? {
        guard let task = run.runningTask else { return nil }
        let check = [RunEffect.runTask(task: task), .awaitScript(task: task)].compactMap {
            RetryPolicies.waitDescription(ofCheck: $0, in: run)
        }
        if let wait = stepWaits[task.name] ?? check.first {
            return RunningBetweenWavesTaskStatus(task: task, wait: wait)
        }
        var step = steps.runningStep(on: task.name)
        // A step that runs once has no other nodes to compare with.
        if task.machine == nil { step?.medianDuration = nil }
        return RunningBetweenWavesTaskStatus(task: task, runningStep: step)
    }

    private func status(of node: String, in run: RunView) -> NodeRunStatus? {
        guard let progress = run.nodes[node] else { return nil }
        let isLeaving = progress.phase == .admitted || progress.phase == .draining
        let steps = run.spec.steps[node, default: []]
        let isInStep = progress.phase == .inMaintenance && progress.stepsDone < steps.count
        var status = NodeRunStatus(
            node: node,
            phase: progress.phase,
            step: isInStep ? steps[progress.stepsDone] : nil,
            isCordoned: progress.isCordoned,
            podsLeft: isLeaving ? run.podsToLeave(node) : nil,
            since: progress.phase == .pending ? nil : progress.phaseStartedAt,
            wait: stepWaits[node] ?? run.waitDescription(of: node),
            runningStep: stepWaits[node] == nil ? self.steps.runningStep(on: node) : nil
        )
        if run.recorded.isRequired(node) { status.isRequired = true }
        return status
    }

    // MARK: Waits

    /// Reports what the run is waiting for, unless the same reason was reported recently.
    func reportWait(_ wait: RunWaitReason) {
        let now = time.now
        guard waitThrottle.isDue(wait, at: now) else { return }
        report(.waiting(wait, at: now))
        if case .node = wait { return }
        if case .run = wait { return }
        if run.recorded.pauseReason != wait.text {
            enqueue([.nodeStartsPaused(reason: wait.text)])
        }
    }

    /// A closed gate and a task have no node whose wait the log would show.
    func reportWait(after attempt: FailedAttempt, of effect: RunEffect) {
        guard attempt.kind == .pending, let wait = RetryPolicies.waitDescription(ofCheck: effect, in: run)
        else { return }
        switch effect {
        case .checkGate(let gate, _): reportWait(.gate(name: gate, reason: wait.reason, until: wait.until ?? time.now))
        case .runTask(let task): reportWait(.step(node: task.name, reason: wait.reason))
        default: break
        }
    }

    /// A background loop that repeats the messages about what the run is still waiting for. Every few seconds, the loop
    /// also checks what each node is waiting for.
    func watchWaits() async throws {
        while true {
            try await time.sleep(
                until: time.now + (setup.showsWaitReasons ? Self.minReportedWait : WaitMessageThrottle.interval)
            )
            for wait in waitThrottle.current.values.sorted(by: { $0.key < $1.key }) { reportWait(wait) }
            if control.isSlow || run.isServerSlow { enqueue([]) }
            if setup.showsWaitReasons { reportLongWaits() }
        }
    }

    private func reportLongWaits() {
        let (now, status) = (time.now, status())
        for node in status.nodes.sorted(by: { $0.node < $1.node }) {
            guard let wait = node.wait, now.since(wait.since) >= Self.minReportedWait else { continue }
            let step = text(ofDelayed: node.runningStep, on: node.node, isRequired: node.isRequired == true)
            reportWait(.node(node.node, reason: step ?? wait.reason, until: wait.until))
        }
        if let task = status.task?.task,
            let reason = text(ofDelayed: status.task?.runningStep, on: task.name, isRequired: task.upgradesAPIServer)
        {
            reportWait(.node(task.name, reason: reason, until: nil))
        }
        if let wait = status.wait, now.since(wait.since) >= Self.minReportedWait, waitThrottle.current.isEmpty {
            reportWait(.run(reason: wait.reason, until: wait.until))
        }
        report(.status(status))
    }

    private func text(ofDelayed step: RunningStepStatus?, on name: String, isRequired: Bool) -> LocalizableMessage? {
        guard let step, step.isDelayed(at: time.now) else { return nil }
        guard step.mayHang(at: time.now), !isRequired else { return step.text(at: time.now) }
        return
            "\(step.text(at: time.now)); to stop the step and skip the node, run `evenkeel skip \(ShellQuoting.quoted(name))`"
    }

    /// Stops repeating a "waiting for …" message once an event shows that the wait is over.
    private func endWait(after event: RunEvent) {
        if case .gatePassed(let gate, _) = event { waitThrottle.gatePassed(gate) }
        // Work between waves has made progress. So the run is no longer waiting, not even for a maintenance window.
        // Reset all "waiting for …" messages.
        if event.task != nil { waitThrottle.waveBegan() }
        guard let node = event.node, setup.showsWaitReasons, !event.isReadinessChange, !event.isEvictionEvent else {
            return
        }
        stepWaits[node] = nil
        waitThrottle.nodeAdvanced(node)
    }
}
