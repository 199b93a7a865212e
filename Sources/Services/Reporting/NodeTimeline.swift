import Availability
import ClusterModel
import Rollout

/// The maintenance phases of one node, reconstructed from the events of a run.
struct NodeTimeline {
    typealias Part = AvailabilityReport.MaintenancePhaseInterval.MaintenancePhase

    /// One execution of a playbook step, including its retries.
    struct PlaybookStepTiming {
        var step: Int
        var report: PlaybookStepResult
        var interval: TimeRange
    }

    /// A period in which the node was out of service.
    struct OutOfServicePeriod {
        var interval: TimeRange
        var failed = false
        /// True if the out-of-service period has ended: the node was uncordoned, or has left the cluster permanently.
        var isOver = true
        /// False if the node went back untouched, or if a later period continues the same maintenance.
        var countsAsMaintenance = true
    }

    let name: String
    var wave: Int
    private(set) var state = NodePhase.pending
    private(set) var outOfService = Duration.zero
    private var durations: [Part: Duration] = [:]
    private var steps: [Int: SingleRunReport.PlaybookStepSummary] = [:]
    private(set) var spans: [(part: Part, interval: TimeRange)] = []
    private(set) var outOfServicePeriods: [OutOfServicePeriod] = []
    private(set) var stepTimes: [PlaybookStepTiming] = []

    private var cordonedAt: Instant?
    private var part: (kind: Part, since: Instant)?
    private var failedIn = NodePhase.pending
    private var hasFailed = false
    /// True if, in the current maintenance of the node, a playbook step has finished or the node has rebooted.
    private var hasWorked = false
    /// When the current playbook step started. This is an estimate, such as the end of the previous step.
    private var stepStartedAt: Instant?
    private var recoveringSince: Instant?
    /// The time of the run's last event about this node.
    private var lastEventAt: Instant?
    /// The last time when the node was known to be cordoned. Set only if the time of the uncordon is unknown.
    private var lastKnownCordonedAt: Instant?
    private var evictedPodsByUID: [String: PodID] = [:]
    private(set) var wasCordoned = false
    /// True if no pod has started on the node since its maintenance, not even a test pod.
    var awaitsFirstPod = false
    /// True if the last script on the node was an undo that has succeeded.
    var hasUndoneLastStep = false
    /// True if the run has returned the node to service after an undo, and no step has run there since.
    private(set) var isUndone = false

    init(name: String, wave: Int) {
        self.name = name
        self.wave = wave
    }

    /// Records that the node's wave starts.
    ///
    /// An upgrade can put a node in two waves. Their durations are added up. A resumed run can repeat a wave, but its
    /// finished nodes stay finished.
    mutating func admit(to wave: Int) {
        guard state == .pending || state == .recovered && wave != self.wave else { return }
        self.wave = wave
        state = .admitted
    }

    /// Records that the workloads have recovered after the node's wave. They are now as healthy as before the wave.
    mutating func recordRecovery(at instant: Instant) {
        // Mark the node as recovered only if it is back in service. A node keeps its state if it was skipped, has
        // failed or is still out of service.
        if state == .returned { state = .recovered }
        endRecoveryTime(at: instant)
    }

    /// Counts an evicted pod once. Evictions after the node's wave are ignored, because they are not part of the drain.
    mutating func recordEviction(of pod: PodID, uid: String) { if state != .recovered { evictedPodsByUID[uid] = pod } }

    mutating func reboot(at instant: Instant) {
        hasWorked = true
        enter(.reboot, state, at: instant)
    }

    /// Records that the node was found uncordoned. The real time is unknown, so the time of the node's last event is
    /// used.
    mutating func markFoundUncordoned() { lastKnownCordonedAt = lastEventAt }

    mutating func touch(at instant: Instant) { lastEventAt = instant }

    mutating func cordon(at instant: Instant) {
        let wasInterrupted = cordonedAt != nil && lastKnownCordonedAt != nil
        if let lastKnownCordonedAt { close(at: lastKnownCordonedAt) }
        lastKnownCordonedAt = nil
        // A node is cordoned again if it fails its checks after the uncordon. No drain follows, so the state stays
        // `failed`.
        let isIsolated = state == .failed && failedIn == .verifying
        if !isIsolated { state = .draining }
        wasCordoned = true
        if cordonedAt != nil { return }
        cordonedAt = instant
        let isContinued = wasInterrupted || isIsolated
        if isContinued, let last = outOfServicePeriods.indices.last {
            outOfServicePeriods[last].countsAsMaintenance = false
        }
        (hasFailed, hasWorked) = (isIsolated || wasInterrupted && hasFailed, isContinued && hasWorked)
        part = (isIsolated ? .verify : .drain, instant)
    }

    mutating func drained(at instant: Instant) {
        enter(.service, .inMaintenance, at: instant)
        stepStartedAt = instant
    }

    /// Records that the node passed the checks after its maintenance.
    mutating func recordVerified(at instant: Instant) {
        countChecksSinceLastStep()
        enter(.return, .returning, at: instant)
    }

    /// No event marks the start of the checks, so their result turns the time since the last step into `verify`.
    private mutating func countChecksSinceLastStep() {
        if part?.kind == .service, let ended = stepStartedAt { enter(.verify, state, at: ended) }
    }

    /// Records an uncordon. If the node's maintenance was complete, its state becomes `returned`. Otherwise the node
    /// becomes `pending` again, unless it has failed or was skipped.
    mutating func uncordon(at instant: Instant) {
        close(at: lastKnownCordonedAt ?? instant, isGivenUp: state != .returning)
        isUndone = hasUndoneLastStep && lastKnownCordonedAt == nil
        lastKnownCordonedAt = nil
        if state == .returning { recoveringSince = instant }
        if state != .failed, state != .skipped { state = state == .returning ? .returned : .pending }
    }

    /// Records that the node has left the cluster permanently. The node no longer counts as out of service.
    mutating func retire(at instant: Instant) {
        close(at: instant)
        state = .returned
    }

    /// Records that the run continues without this node.
    mutating func skip(at instant: Instant) {
        close(at: instant, isGivenUp: true)
        state = .skipped
    }

    mutating func fail(in phase: NodePhase) {
        if phase == .verifying { countChecksSinceLastStep() }
        failedIn = phase
        hasFailed = true
        state = .failed
    }

    /// Called when the run is resumed. A failed node returns to the phase in which it failed, or to `pending` if it is
    /// uncordoned.
    mutating func resetFailure() { if state == .failed { state = cordonedAt == nil ? .pending : failedIn } }

    mutating func add(_ report: PlaybookStepResult, as step: Int, at instant: Instant) {
        stepTimes.append(
            PlaybookStepTiming(
                step: step,
                report: report,
                interval: TimeRange(from: stepStartedAt ?? instant, to: instant)
            )
        )
        (stepStartedAt, hasWorked) = (instant, true)
        (hasUndoneLastStep, isUndone) = (report.isUndone == true, false)
        // After failed checks and an undo, the steps run again.
        if part?.kind == .verify { part?.kind = .service }
        if part?.kind == .reboot { enter(.service, state, at: instant) }
        let times = stepTimes.filter { $0.step == step }
        steps[step] = SingleRunReport.PlaybookStepSummary(
            name: report.name,
            outcome: report.outcome,
            attempts: times.reduce(0) { $0 + $1.report.attempts },
            seconds: times.map(\.interval).duration.seconds
        )
    }

    /// Records that the run does no more work on the node. The node might still be cordoned.
    mutating func endWork(at instant: Instant, as state: NodePhase? = nil) {
        closePart(at: instant)
        endRecoveryTime(at: instant)
        self.state = state ?? self.state
    }

    /// Ends the node's current maintenance phase at `instant`. If the node is cordoned, also ends its out-of-service
    /// period.
    ///
    /// - Parameter isGivenUp: true if the node's maintenance is not complete.
    mutating func close(at instant: Instant, isOver: Bool = true, isGivenUp: Bool = false) {
        closePart(at: instant)
        if let since = cordonedAt {
            outOfService += instant.since(since)
            outOfServicePeriods.append(
                OutOfServicePeriod(
                    interval: TimeRange(from: since, to: instant),
                    failed: hasFailed,
                    isOver: isOver,
                    countsAsMaintenance: !isGivenUp || hasWorked || hasFailed
                )
            )
        }
        cordonedAt = nil
    }

    /// Stops measuring how long the workloads take to become healthy after the node's uncordon.
    mutating func endRecoveryTime(at instant: Instant) {
        guard let since = recoveringSince else { return }
        recoveringSince = nil
        add(.recovery, TimeRange(from: since, to: instant))
    }

    /// Ends each recovery when the samples show the workloads healthy, if that is earlier.
    mutating func shortenRecoveries(by times: WorkloadRecoveryTimes) {
        for (index, span) in spans.enumerated() where span.part == .recovery {
            guard
                let cordon = outOfServicePeriods.last(where: { $0.interval.start <= span.interval.start })?.interval
                    .start,
                let end = times.end(for: Set(evictedPodsByUID.values), cordon: cordon, uncordon: span.interval.start),
                end < span.interval.end
            else { continue }
            durations[.recovery, default: .zero] -= span.interval.end.since(end)
            spans[index].interval.end = end
        }
        spans.removeAll { $0.interval.isEmpty }
    }

    private func length(_ part: Part) -> Double { durations[part, default: .zero].seconds }

    var summary: SingleRunReport.Node {
        let (reboot, verify) = (durations[.reboot, default: .zero], durations[.verify, default: .zero])
        return SingleRunReport.Node(
            node: name,
            wave: wave,
            state: state,
            outOfService: outOfService.seconds,
            drain: length(.drain),
            service: (durations[.service, default: .zero] + reboot + verify).seconds,
            reboot: reboot.seconds,
            verify: verify.seconds,
            return: length(.return),
            recovery: length(.recovery),
            evictions: evictedPodsByUID.count,
            steps: steps.sorted { $0.key < $1.key }.map(\.value)
        )
    }

    private mutating func enter(_ kind: Part, _ state: NodePhase, at instant: Instant) {
        closePart(at: instant)
        part = (kind, instant)
        self.state = state
    }

    private mutating func closePart(at instant: Instant) {
        guard let part else { return }
        add(part.kind, TimeRange(from: part.since, to: instant))
        self.part = nil
    }

    private mutating func add(_ kind: Part, _ interval: TimeRange) {
        durations[kind, default: .zero] += interval.duration
        if !interval.isEmpty { spans.append((kind, interval)) }
    }
}

extension [NodeTimeline] {
    /// The nodes that are back in service, but have not yet shown that they can start a pod. Nil if there are none.
    var unprovenNodes: [String]? {
        let names = filter { $0.awaitsFirstPod && [.returned, .recovered].contains($0.state) }.map(\.name)
        return names.isEmpty ? nil : names
    }

    var undoneNodes: [String]? {
        let names = filter(\.isUndone).map(\.name)
        return names.isEmpty ? nil : names
    }
}
