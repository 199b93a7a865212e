import Availability
import ClusterModel
import Rollout

/// A node's way out of service and back, as far as a run's events tell it.
struct NodeTimeline {
    typealias Part = PeriodReport.PhaseSpan.MaintenancePhase

    /// One attempt after another at a step, from its begin to its end.
    struct StepTiming {
        var step: Int
        var report: StepReport
        var interval: Interval
    }

    /// A time out of service.
    struct OutOfServicePeriod {
        var interval: Interval
        var failed = false
        /// Somebody has uncordoned the node, or it has left for good.
        var isOver = true
    }

    let name: String
    var wave: Int
    private(set) var state = NodePhase.pending
    private(set) var outOfService = Duration.zero
    private var durations: [Part: Duration] = [:]
    private var steps: [Int: SingleRunReport.Step] = [:]
    private(set) var spans: [(part: Part, interval: Interval)] = []
    private(set) var outOfServicePeriods: [OutOfServicePeriod] = []
    private(set) var stepTimes: [StepTiming] = []

    private var cordonedAt: Instant?
    private var part: (kind: Part, since: Instant)?
    private var failedIn = NodePhase.pending
    private var hasFailed = false
    /// When the step that is at work can have begun at the earliest.
    private var stepSince: Instant?
    private var recoveringSince: Instant?
    /// When the run had to do with it last.
    private var lastEventAt: Instant?
    /// Up to when it is known to have been out, where it was found in service.
    private var lastKnownCordonedAt: Instant?
    private var evictedPodUIDs: Set<String> = []
    private(set) var wasCordoned = false
    /// The node had no probe pod, and no other pod has started on it since its maintenance.
    var awaitsFirstPod = false

    init(name: String, wave: Int) {
        self.name = name
        self.wave = wave
    }

    /// A node that comes again in another wave, for a further version, starts anew; its times add up. After a pause its own
    /// wave is admitted once more, and what is done there stays done.
    mutating func admit(to wave: Int) {
        guard state == .pending || state == .recovered && wave != self.wave else { return }
        self.wave = wave
        state = .admitted
    }

    /// What the nodes of its wave had carried is as healthy as before.
    mutating func recover(at instant: Instant) {
        // The end of a wave says nothing of those that were left out, failed, or are still out.
        if state == .returned { state = .recovered }
        closeRecovery(at: instant)
    }

    /// A pod was asked to leave; one that is asked twice moves once. From a node that is back, it moves for another reason.
    mutating func recordEviction(_ uid: String) { if state != .recovered { evictedPodUIDs.insert(uid) } }

    mutating func reboot(at instant: Instant) { enter(.reboot, state, at: instant) }

    /// Nobody saw it come back: what is certain ends with the last word on it.
    mutating func markFoundUncordoned() { lastKnownCordonedAt = lastEventAt }

    mutating func touch(at instant: Instant) { lastEventAt = instant }

    mutating func cordon(at instant: Instant) {
        if let lastKnownCordonedAt { close(at: lastKnownCordonedAt) }
        lastKnownCordonedAt = nil
        // A node that failed after its uncordon is cordoned again, and stays failed.
        let isIsolated = state == .failed && failedIn == .verifying
        if !isIsolated { state = .draining }
        wasCordoned = true
        if cordonedAt != nil { return }
        cordonedAt = instant
        hasFailed = isIsolated
        part = (isIsolated ? .verify : .drain, instant)
    }

    mutating func drained(at instant: Instant) {
        enter(.service, .inMaintenance, at: instant)
        stepSince = instant
    }

    /// What came after the last step was waiting for the node to be Ready, and at its version.
    mutating func verified(at instant: Instant) {
        if part?.kind == .service, let ended = stepSince { enter(.verify, state, at: ended) }
        enter(.return, .returning, at: instant)
    }

    /// One that was serviced is back; one that was not waits for its turn again.
    mutating func uncordon(at instant: Instant) {
        close(at: lastKnownCordonedAt ?? instant)
        lastKnownCordonedAt = nil
        if state == .returning { recoveringSince = instant }
        if state != .failed { state = state == .returning ? .returned : .pending }
    }

    /// It left for good: from then on it is not missed.
    mutating func retire(at instant: Instant) {
        close(at: instant)
        state = .returned
    }

    /// The campaign goes on without it.
    mutating func skip(at instant: Instant) {
        close(at: instant)
        state = .skipped
    }

    mutating func fail(in phase: NodePhase) {
        failedIn = phase
        hasFailed = true
        state = .failed
    }

    /// What failed is tried again from where it stood; what was given back waits.
    mutating func resume() { if state == .failed { state = cordonedAt == nil ? .pending : failedIn } }

    mutating func add(_ report: StepReport, as step: Int, at instant: Instant) {
        stepTimes.append(
            StepTiming(step: step, report: report, interval: Interval(from: stepSince ?? instant, to: instant))
        )
        stepSince = instant
        if part?.kind == .reboot { enter(.service, state, at: instant) }
        let times = stepTimes.filter { $0.step == step }
        steps[step] = SingleRunReport.Step(
            name: report.name,
            outcome: report.outcome,
            attempts: times.reduce(0) { $0 + $1.report.attempts },
            seconds: times.map(\.interval).duration.seconds
        )
    }

    /// The run does nothing more with the node, which may still be cordoned.
    mutating func endWork(at instant: Instant, as state: NodePhase? = nil) {
        closePart(at: instant)
        closeRecovery(at: instant)
        self.state = state ?? self.state
    }

    /// Counts what has not ended up to `instant`.
    mutating func close(at instant: Instant, isOver: Bool = true) {
        closePart(at: instant)
        if let since = cordonedAt {
            outOfService += instant.since(since)
            outOfServicePeriods.append(
                OutOfServicePeriod(interval: Interval(from: since, to: instant), failed: hasFailed, isOver: isOver)
            )
        }
        cordonedAt = nil
    }

    /// Counts a recovery that has not ended up to `instant`.
    mutating func closeRecovery(at instant: Instant) {
        guard let since = recoveringSince else { return }
        recoveringSince = nil
        add(.recovery, Interval(from: since, to: instant))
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
            evictions: evictedPodUIDs.count,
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
        add(part.kind, Interval(from: part.since, to: instant))
        self.part = nil
    }

    private mutating func add(_ kind: Part, _ interval: Interval) {
        durations[kind, default: .zero] += interval.duration
        if !interval.isEmpty { spans.append((kind, interval)) }
    }
}

extension [NodeTimeline] {
    /// Nodes that are back in service although no pod has started on them; nil if there is none.
    var unprovenNodes: [String]? {
        let names = filter { $0.awaitsFirstPod && [.returned, .recovered].contains($0.state) }.map(\.name)
        return names.isEmpty ? nil : names
    }
}
