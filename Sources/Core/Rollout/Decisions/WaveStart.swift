import ClusterModel
import PlanModel

/// The wait of the next wave for its maintenance window, and for its validation against the live cluster.
struct WaveStart: Sendable {
    /// The start of the maintenance window that the wave waits for; nil if it waits for none.
    private(set) var awaitedWindowStart: Instant?
    /// When the run began to wait for the wave to become safe.
    private var waitingSince: Instant?
    private var validationFailure: LocalizableMessage?
    /// The earliest time to validate the wave again, after a failed validation.
    private var nextValidationAt = Instant(milliseconds: 0)
    private var validationRequestedAt = Instant(milliseconds: 0)
    private(set) var validationCooldownEnd = Instant(milliseconds: 0)

    /// Nil if no wave waits for its validation.
    func deadline(in run: RunView) -> Instant? {
        run.recorded.isAdmitted ? nil : waitingSince.map { run.deadline(for: run.spec.timeouts.recover, since: $0) }
    }

    /// The time in which the wave waits for something else does not count toward the timeout of its validation.
    mutating func resetTimeout() { waitingSince = nil }

    mutating func awaitWindow(at start: Instant?) {
        awaitedWindowStart = start
        if start != nil { resetTimeout() }
    }

    mutating func postponeValidation(until time: Instant) { nextValidationAt = max(nextValidationAt, time) }

    mutating func recordRequest(at now: Instant) { validationRequestedAt = now }

    mutating func recordFailure(_ reason: LocalizableMessage?, in run: RunView) {
        (validationFailure, nextValidationAt) = (reason, run.now + .seconds(2))
        startCooldown(in: run)
    }

    /// Starts a pause before the next validation, four times as long as the last validation took. Without it, a large
    /// cluster would keep the CPU busy all the time.
    ///
    /// A validation also waits for the API and for etcd, which costs no CPU. So the cluster's size limits the pause.
    mutating func startCooldown(in run: RunView) {
        let limit = Duration.milliseconds(2) * (run.cluster?.nodes.count ?? 0)
        validationCooldownEnd = run.now + min(run.now.since(validationRequestedAt) * 4, limit)
    }

    mutating func requestValidation(of wave: Wave, _ cluster: WatchedClusterCache, in run: RunView) -> Decision {
        if let skips = ExternalChanges.skipEffects(in: wave, cluster, run) { return Decision(effects: skips) }
        // The checks of this wave are only beginning, so the failure of an earlier wave no longer counts.
        if waitingSince == nil { validationFailure = nil }
        let since = waitingSince ?? run.now
        waitingSince = since
        let due = max(
            nextValidationAt,
            validationCooldownEnd,
            run.session.cordons.reopeningDeadline(cluster, in: run) ?? run.now
        )
        let reason: LocalizableMessage? = validationFailure.map {
            "waiting to start wave \(wave.number): \($0)"
        }
        let timeout = run.session.inFlight.isEmpty ? postponeOrHalt(wave, in: run) : nil
        let wait = Wait(
            reason ?? "checking wave \(wave.number) against the live cluster",
            since: since,
            deadline: deadline(in: run).map { Wait.Deadline($0, then: timeout) },
            recheckAt: [due]
        )
        return .wait(wait, doing: run.now < due ? [] : [.validateWave(wave: wave.number)])
    }

    /// Postpones a wave whose safety check did not pass in time. The wave goes after the other waves of the same
    /// version. If it cannot be postponed, the run halts.
    private func postponeOrHalt(_ wave: Wave, in run: RunView) -> RunEvent {
        let reason: LocalizableMessage =
            """
            wave \(wave.number) was still not safe to start after \(DurationFormatter.text(run.spec.timeouts.recover))
            """
        let why = validationFailure
        let later = run.spec.waves.dropFirst(run.waveIndex + 1)
        // Only waves with the same target version may overtake the postponed wave. For example, all waves for 1.35 must
        // finish before 1.36 starts.
        let others = later.prefix { $0.version == wave.version }
        let isFree = !wave.isCanary && !run.recorded.hasBegun(wave) && !run.upgradesControlPlane(wave)
        guard isFree, !others.isEmpty, !run.spec.haltsOnDrift, run.recorded.replanCount < Self.maxPostponements else {
            return .halted(reason: reason.with(detail: why), code: run.spec.haltsOnDrift ? .other : .notProven)
        }
        let rest = Array(later.dropFirst(others.count))
        let position: LocalizableMessage =
            rest.isEmpty ? "has been postponed until last" : "has been postponed"
        return run.recorded.replanEvent(
            reason: "\(reason), and \(position.with(detail: why))",
            waves: (Array(others) + [wave] + rest).map(PlannedWave.init)
        )
    }

    /// How many unsafe waves in a row are postponed before the run halts. More than that suggests a problem in the
    /// whole cluster.
    private static let maxPostponements = 2
}
