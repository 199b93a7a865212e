package import Availability
package import BackendAPI
import ClusterModel
package import Support

/// What a watcher tells whoever started it.
package enum HealthWatcherEvent: Hashable, Sendable {
    /// It looks, at so many things.
    case watching(workloads: Int, nodes: Int)
    /// It cannot look; it tries again.
    case watchLost(reason: String)
    /// The clock leapt, or the process stood still: that time is a gap.
    case timeJumped(Duration)
    /// The machine's clock was set to another time, by so much: from now on that one counts.
    case clockChanged(by: Duration)
    /// A clock that was ahead has written of this time already, which is still to come: that stays as it is.
    case alreadyRecorded(Interval)
}

/// Follows a cluster between runs and writes down what changes of the health of its workloads, budgets and nodes.
///
/// What it vouches for reaches to its last beat; so a watcher that dies, or cannot see, leaves a gap and nothing else.
package actor HealthWatcher {
    private let control: any ClusterMaintenanceAPI
    private let checkLiveness: (@Sendable () async throws -> Void)?
    private let log: any WatchedHealthSampleLog
    private let clock: any WallClock
    private let clockShift: @Sendable () -> Duration
    private let flushInterval: Duration
    private let retention: Duration?
    private let notify: @Sendable (HealthWatcherEvent) -> Void

    /// Before the API is asked again.
    private static let retryDelay = Duration.seconds(2)
    /// By less a clock may be wrong: beginning another span is not worth it.
    private static let maxIgnoredShift = Duration.seconds(60)

    private var time: any WallClock
    /// What `time` has of `shift` already.
    private var appliedShift = Duration.zero
    private var state = HealthRecordingState()
    private var hasSnapshot = false
    /// Up to when all has been told; nil where that is always so.
    private var confirmedUntil: Instant?

    /// - Parameters:
    ///   - ask: Whether the cluster still answers; nil where it cannot go silent.
    ///   - shift: How far the machine's clock was moved since `time` has read it.
    ///   - beat: How often it writes; what it saw since is lost when it is killed.
    ///   - retention: How far back observations are kept; nil keeps all.
    package init(
        control: some ClusterMaintenanceAPI,
        checkLiveness: (@Sendable () async throws -> Void)? = nil,
        clockShift: @escaping @Sendable () -> Duration = { .zero },
        log: some WatchedHealthSampleLog,
        time: some WallClock,
        flushInterval: Duration = .seconds(5),
        retention: Duration? = nil,
        notify: @escaping @Sendable (HealthWatcherEvent) -> Void = { _ in }
    ) {
        self.control = control
        self.checkLiveness = checkLiveness
        self.log = log
        self.time = time
        self.clockShift = clockShift
        clock = time
        self.flushInterval = flushInterval
        self.retention = retention
        self.notify = notify
    }

    /// Watches until it is cancelled.
    ///
    /// A server that does not answer is asked again and again; one that never let it look at all ends it with the error.
    package func run() async throws {
        try await readLog()
        while true {
            try Task.checkCancellation()
            do {
                try await follow()
            } catch let change as ClockChangedError {
                try await close()
                try await applyClockChange(change)
            } catch let error as ClusterAPIError {
                try await close()
                if !hasSnapshot { throw error }
                notify(.watchLost(reason: "\(error)"))
                DebugLog.retry("watch", delay: Self.retryDelay, error: error)
                try await time.sleep(until: time.now + Self.retryDelay)
            }
        }
    }

    private func readLog() async throws {
        let covered = try await log.spans(endingAfter: time.now + flushInterval)
        state = HealthRecordingState(known: try await log.latest(), coveredIntervals: covered)
        if let first = covered.first, let last = covered.last {
            notify(.alreadyRecorded(Interval(from: max(first.start, time.now), to: last.end)))
        }
    }

    private func applyClockChange(_ change: ClockChangedError) async throws {
        notify(.clockChanged(by: change.shift - appliedShift))
        appliedShift = change.shift
        time = TimeChangeAdjustedClock(base: clock, shift: change.shift)
        confirmedUntil = nil
        try await readLog()
    }

    /// Writes what was seen up to now, for a good end.
    package func finish() async throws {
        if let checkLiveness, let known = confirmedUntil, state.isWatching {
            let checkedAt = time.now
            if checkedAt.since(known) <= MonitoredWatch.watchTimeout, await respondsQuickly(checkLiveness) {
                confirmedUntil = checkedAt
            }
        }
        try await close()
    }

    /// Whoever ends the watcher does not wait for a cluster that is silent.
    private func respondsQuickly(_ checkLiveness: @escaping @Sendable () async throws -> Void) async -> Bool {
        await withTaskGroup(of: Bool.self) { group in
            group.addTask { await tryOrLog { try await checkLiveness() } != nil }
            group.addTask { [time] in
                try? await time.sleep(until: time.now + Self.retryDelay)
                return false
            }
            defer { group.cancelAll() }
            return await group.next() ?? false
        }
    }

    private func follow() async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { [time] in
                for try await observation in self.control.observe(asking: self.checkLiveness, time: time) {
                    try await self.handle(observation)
                }
            }
            group.addTask { try await self.flushPeriodically() }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    private func flushPeriodically() async throws {
        while true {
            try await time.sleep(until: time.now + flushInterval)
            try await flush()
            let shift = self.clockShift()
            if abs(shift.seconds - appliedShift.seconds) > Self.maxIgnoredShift.seconds {
                throw ClockChangedError(shift: shift)
            }
        }
    }

    private func handle(_ observation: ClusterWatchEvent) async throws {
        switch observation {
        case .snapshot(let cluster):
            let now = time.now
            confirmedUntil = checkLiveness == nil ? nil : now
            state.reset(to: cluster, now: now)
            hasSnapshot = true
            try await flush()
            try await log.note(labels: cluster.labelsOfWorkloads)
            notify(.watching(workloads: state.workloads, nodes: state.nodes))
        case .change(let change): state.apply([change], now: time.now)
        case .relisted(let changes): state.apply(changes, now: time.now)
        // Answers may overtake each other.
        case .upToDate(let moment): confirmedUntil = max(confirmedUntil ?? moment, moment)
        case .interrupted(let reason, let since):
            confirmedUntil = since ?? confirmedUntil
            try await close()
            notify(.watchLost(reason: reason))
        }
    }

    /// Writes what changed, and vouches for the time up to the cluster's last word.
    private func flush() async throws {
        guard state.isWatching else { return }
        let now = confirmedUntil ?? time.now
        guard state.mayWrite(at: now) else { return }
        if let jump = state.detectTimeJump(to: now, flushInterval: flushInterval) { notify(.timeJumped(jump)) }
        let (changed, until) = state.takePending(now: now)
        if let span = state.span {
            try await log.extendSpan(span, with: changed, until: until)
        } else {
            state.span = try await log.beginSpan(changed, at: until)
        }
        if let retention, state.isPruningDue(now) { try await log.forget(before: now + (.zero - retention)) }
    }

    private func close() async throws {
        try await flush()
        state.markWatchLost()
    }
}

/// Somebody has set the machine's clock while the watcher was at work.
private struct ClockChangedError: Error {
    /// Since the watcher began.
    var shift: Duration
}
