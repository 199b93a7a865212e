package import Availability
package import ClusterModel
package import PlanModel

/// When a run did what to one node.
package struct NodeTimeline: Sendable {
    package enum Part: String, Hashable, Sendable, Codable, CaseIterable {
        case drain, service, reboot, verify, `return`, recovery
    }

    /// One execution of a playbook step, including its retries.
    package struct StepTiming: Sendable {
        package var step: Int
        package var report: PlaybookStepResult
        package var interval: TimeRange
    }

    package struct OutOfServicePeriod: Sendable {
        package var interval: TimeRange
        package var failed = false
        /// True if the node was uncordoned, or has left the cluster permanently.
        package var isOver = true
        /// False if the node went back untouched, or if a later period continues the same maintenance.
        package var countsAsMaintenance = true
    }

    /// From the end of the drain until the run has returned the node, or has stopped working on it.
    package struct WorkPeriod: Sendable {
        package var time: TimeRange
        package var reboots: [Instant] = []
    }

    struct PhaseChange {
        var from: NodePhase
        /// The phase in which the node had failed before the event.
        var failedIn: NodePhase?
        var to: NodePhase

        var isReturn: Bool { to == .returned && from != .returned }
    }

    package let name: String
    package internal(set) var place = NodePlace()
    package var spans: [(part: Part, interval: TimeRange)] = []
    package private(set) var outOfServicePeriods: [OutOfServicePeriod] = []
    package private(set) var workPeriods: [WorkPeriod] = []
    package private(set) var stepTimes: [StepTiming] = []
    package private(set) var evictedPodsByUID: [String: PodID] = [:]
    /// The evictions that another computer has made. Only their number is known.
    package private(set) var restoredEvictions = 0
    /// True if no pod has started on the node since its maintenance, not even a test pod.
    package private(set) var awaitsFirstPod = false
    /// True if the node is back in service without its changes, after an undo or a rollback by hand.
    package private(set) var isUndone = false
    /// Why the run has skipped the node although it needs maintenance.
    package private(set) var skipReason: LocalizableMessage?
    /// Why the run has left the node cordoned.
    package private(set) var leftCordoned: LocalizableMessage?
    package private(set) var runsControlPlane = false
    private var cordonedAt: Instant?
    private var part: (kind: Part, since: Instant)?
    private var workPeriod: WorkPeriod?
    private var hasFailed = false
    /// True if, in the current maintenance of the node, a playbook step has finished or the node has rebooted.
    private var hasWorked = false
    /// True if the run has waited between the steps for so long that a person could step in.
    private var hasWaited = false
    private var isInPlace = false
    /// True if the last step ran in place, even if a failure has caused a drain since.
    private var hasKeptPods = false
    private var hasUndoneLastStep = false
    /// An estimate, such as the end of the previous step.
    private var stepStartedAt: Instant?
    private var recoveringSince: Instant?
    private var lastEventAt: Instant?
    /// The last time when the node was known to be cordoned. Set only if the time of the uncordon is unknown.
    private var lastKnownCordonedAt: Instant?

    /// Checks that take longer have waited for something, so a person had the time to step in.
    private static let usualCheckTime: Duration = .seconds(60)

    init(name: String) { self.name = name }

    package var phase: NodePhase { place.progress.phase }
    /// True if the node has got its maintenance, and is back in service.
    package var isMaintained: Bool { (phase == .returned || phase == .recovered) && !isUndone && !place.hasNextVersion }
    /// Set if the node has passed its checks, but no longer has its update.
    package var rollback: LocalizableMessage? {
        isUndone && (phase == .returned || phase == .recovered)
            ? "is back in service, but its update was rolled back" : nil
    }
    /// True if the node is maintained, or needed nothing.
    package var isDone: Bool { isMaintained || phase == .skipped && skipReason == nil }
    /// Nil if no step has run on the node, although it needs maintenance.
    package var method: MaintenanceMethod? {
        if stepTimes.isEmpty { return isDone && !isMaintained ? .nothing : nil }
        if hasKeptPods { return .inPlace }
        return stepTimes.contains { $0.report.bootID != nil } ? .drainAndReboot : .drain
    }

    package var outOfService: Duration { outOfServicePeriods.map(\.interval).duration }
    package func duration(of part: Part) -> Duration { spans.filter { $0.part == part }.map(\.interval).duration }

    mutating func apply(_ event: RunEvent, at instant: Instant, _ change: PhaseChange, isManualDrain: Bool) {
        if event.isReadinessChange { return }
        defer { lastEventAt = instant }
        if hasWorked, cordonedAt != nil, !event.isStepThatRan, let lastEventAt {
            hasWaited = hasWaited || instant.since(lastEventAt) > Self.usualCheckTime
        }
        switch event {
        case .readinessRecorded(_, let readiness): runsControlPlane = readiness.hasControlPlanePods(on: name)
        case .nodeRestored(_, let facts):
            runsControlPlane = facts.runsControlPlane == true
            restoredEvictions += facts.evictions ?? 0
        case .cordoned: cordon(at: instant, isIsolated: change.failedIn == .verifying)
        case .drained, .evacuated, .methodChosen(_, .inPlace, _):
            isInPlace = event != .drained(node: name) && event != .evacuated(node: name)
            if isInPlace, part?.kind == .drain { part?.kind = .service }
            enter(.service, at: instant)
            stepStartedAt = instant
            if event != .evacuated(node: name) { beginWorkPeriod(at: instant) }
        case .methodChosen where change.from == .inMaintenance: enter(.drain, at: instant)
        case .rebooting:
            hasWorked = true
            enter(.reboot, at: instant)
            beginWorkPeriod(at: instant)
            workPeriod?.reboots.append(instant)
        case .stepFinished(_, let step, let report): add(report, as: step, at: instant)
        case .undoing: hasUndoneLastStep = false
        case .undone(_, _, let report): hasUndoneLastStep = report.outcome != .failed
        case .probeUnavailable: awaitsFirstPod = true
        case .podStarted: awaitsFirstPod = false
        case .verified:
            countChecksSinceLastStep()
            enter(.return, at: instant)
            skipReason = nil
        case .foundUncordoned: lastKnownCordonedAt = lastEventAt
        case .uncordoned:
            leftCordoned = nil
            uncordon(at: instant, isComplete: change.isReturn)
        case .leftCordoned(_, let reason):
            leftCordoned = reason
            if change.isReturn { uncordon(at: instant, isComplete: true) }
        case .recovered: endRecovery(at: instant)
        case .retired where isManualDrain: endWork(at: instant)
        case .retired, .deleted: close(at: instant)
        case .nodeFailed(_, let phase, _):
            if phase == .verifying { countChecksSinceLastStep() }
            hasFailed = true
        case .nodeCleared: hasFailed = false
        case .skipped(_, let reason, let code):
            skipReason = code.leavesNothingToDo ? nil : reason
            // A node that a user has skipped might stay cordoned, and so out of service.
            if code == .byUser { endWork(at: instant) } else { close(at: instant, isGivenUp: true) }
        case .evictionAdmitted(_, let pod, let uid), .deletionAdmitted(_, let pod, let uid, _):
            // A later eviction rebalances the cluster, and is no part of the drain.
            if change.from != .recovered { evictedPodsByUID[uid] = pod }
        default: break
        }
        if event.endsWorkOnNode || change.to == .failed { endWorkPeriod(at: instant) }
    }

    /// - Parameter isIsolated: true if the node has failed its checks after the uncordon. No drain follows then.
    private mutating func cordon(at instant: Instant, isIsolated: Bool) {
        let wasInterrupted = cordonedAt != nil && lastKnownCordonedAt != nil
        if let lastKnownCordonedAt { close(at: lastKnownCordonedAt) }
        (lastKnownCordonedAt, leftCordoned) = (nil, nil)
        if cordonedAt != nil { return }
        cordonedAt = instant
        let isContinued = wasInterrupted || isIsolated
        if isContinued, let last = outOfServicePeriods.indices.last {
            outOfServicePeriods[last].countsAsMaintenance = false
        }
        (hasFailed, hasWorked) = (isIsolated || wasInterrupted && hasFailed, isContinued && hasWorked)
        part = (isIsolated ? .verify : .drain, instant)
    }

    private mutating func uncordon(at instant: Instant, isComplete: Bool) {
        close(at: lastKnownCordonedAt ?? instant, isGivenUp: !isComplete)
        isUndone = hasUndoneLastStep && lastKnownCordonedAt == nil
        lastKnownCordonedAt = nil
        if isComplete { recoveringSince = instant }
    }

    /// No event marks the start of the checks, so their result turns the time since the last step into `verify`.
    private mutating func countChecksSinceLastStep() {
        if part?.kind == .service, let ended = stepStartedAt { enter(.verify, at: ended) }
    }

    private mutating func add(_ report: PlaybookStepResult, as step: Int, at instant: Instant) {
        let interval = TimeRange(from: stepStartedAt ?? instant, to: instant)
        stepTimes.append(StepTiming(step: step, report: report, interval: interval))
        (stepStartedAt, hasWorked, hasKeptPods) = (instant, true, isInPlace)
        (hasUndoneLastStep, isUndone) = (report.isUndone == true, false)
        // After failed checks and an undo, the steps run again.
        if part?.kind == .verify { part?.kind = .service }
        if part?.kind == .reboot { enter(.service, at: instant) }
    }

    /// A node whose update a person has taken back passes its checks. Only the record of its machine shows that.
    mutating func findRollback(in machine: MachineRecord?, isUpdatePlanned: Bool) {
        guard isMaintained, let machine else { return }
        let hadTrouble = place.progress.hasFailed || hasWaited || duration(of: .verify) > Self.usualCheckTime
        let wasUpdated = isUpdatePlanned && !place.progress.changedSteps.isEmpty
        isUndone = machine.isRolledBackByHand || hadTrouble && wasUpdated && machine.hasSamePackages
    }

    private mutating func beginWorkPeriod(at instant: Instant) {
        workPeriod = workPeriod ?? WorkPeriod(time: TimeRange(from: instant, to: instant))
    }

    mutating func endWorkPeriod(at instant: Instant) {
        guard var period = workPeriod.take() else { return }
        period.time.end = instant
        workPeriods.append(period)
    }

    /// The run does no more work on the node, which might still be cordoned.
    mutating func endWork(at instant: Instant) {
        closePart(at: instant)
        endRecovery(at: instant)
    }

    /// - Parameter isGivenUp: true if the node's maintenance is not complete.
    mutating func close(at instant: Instant, isOver: Bool = true, isGivenUp: Bool = false) {
        closePart(at: instant)
        guard let since = cordonedAt.take() else { return }
        outOfServicePeriods.append(
            OutOfServicePeriod(
                interval: TimeRange(from: since, to: instant),
                failed: hasFailed,
                isOver: isOver,
                countsAsMaintenance: !isGivenUp || hasWorked || hasFailed
            )
        )
    }

    mutating func endRecovery(at instant: Instant) {
        if let since = recoveringSince.take() { add(.recovery, TimeRange(from: since, to: instant)) }
    }

    private mutating func enter(_ kind: Part, at instant: Instant) {
        closePart(at: instant)
        part = (kind, instant)
    }

    private mutating func closePart(at instant: Instant) {
        if let part = part.take() { add(part.kind, TimeRange(from: part.since, to: instant)) }
    }

    private mutating func add(_ kind: Part, _ interval: TimeRange) {
        if !interval.isEmpty { spans.append((kind, interval)) }
    }
}

extension RunEvent {
    fileprivate var isStepThatRan: Bool {
        if case .stepFinished(_, _, let report) = self { report.outcome == .done } else { false }
    }
}
