package import Availability
package import BackendAPI
import ClusterModel
package import Support

/// What a watcher tells whoever started it.
package enum HealthWatcherEvent: Hashable, Sendable {
    /// It looks, at so many things.
    case looking(workloads: Int, nodes: Int)
    /// It cannot look; it tries again.
    case blind(reason: String)
    /// The clock leapt, or the process stood still: that time is a gap.
    case leapt(Duration)
    /// The machine's clock was set to another time, by so much: from now on that one counts.
    case clockSet(by: Duration)
    /// A clock that was ahead has written of this time already, which is still to come: that stays as it is.
    case taken(Interval)
}

/// Follows a cluster between runs and writes down what changes of the health of its workloads, budgets and nodes.
///
/// What it vouches for reaches to its last beat; so a watcher that dies, or cannot see, leaves a gap and nothing else.
package actor HealthWatcher {
    private let control: any ClusterMaintenanceAPI
    private let ask: (@Sendable () async throws -> Void)?
    private let log: any WatchedHealthSampleLog
    private let clock: any WallClock
    private let shift: @Sendable () -> Duration
    private let beat: Duration
    private let retention: Duration?
    private let tell: @Sendable (HealthWatcherEvent) -> Void

    /// Before the API is asked again.
    private static let pause = Duration.seconds(2)
    /// By less a clock may be wrong: beginning another span is not worth it.
    private static let mostShift = Duration.seconds(60)

    private var time: any WallClock
    /// What `time` has of `shift` already.
    private var appliedShift = Duration.zero
    private var record = HealthRecordingState()
    private var hasLooked = false
    /// Up to when all has been told; nil where that is always so.
    private var heard: Instant?

    /// - Parameters:
    ///   - ask: Whether the cluster still answers; nil where it cannot go silent.
    ///   - shift: How far the machine's clock was moved since `time` has read it.
    ///   - beat: How often it writes; what it saw since is lost when it is killed.
    ///   - retention: How far back observations are kept; nil keeps all.
    package init(
        control: some ClusterMaintenanceAPI,
        ask: (@Sendable () async throws -> Void)? = nil,
        shift: @escaping @Sendable () -> Duration = { .zero },
        log: some WatchedHealthSampleLog,
        time: some WallClock,
        beat: Duration = .seconds(5),
        retention: Duration? = nil,
        tell: @escaping @Sendable (HealthWatcherEvent) -> Void = { _ in }
    ) {
        self.control = control
        self.ask = ask
        self.log = log
        self.time = time
        self.shift = shift
        clock = time
        self.beat = beat
        self.retention = retention
        self.tell = tell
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
            } catch let set as ClockChangedError {
                try await close()
                try await go(by: set)
            } catch let error as ClusterAPIError {
                try await close()
                if !hasLooked { throw error }
                tell(.blind(reason: "\(error)"))
                DebugLog.retry("watch", delay: Self.pause, error: error)
                try await time.sleep(until: time.now + Self.pause)
            }
        }
    }

    private func readLog() async throws {
        let taken = try await log.spans(endingAfter: time.now + beat)
        record = HealthRecordingState(known: try await log.latest(), taken: taken)
        if let first = taken.first, let last = taken.last {
            tell(.taken(Interval(from: max(first.start, time.now), to: last.end)))
        }
    }

    private func go(by set: ClockChangedError) async throws {
        tell(.clockSet(by: set.shift - appliedShift))
        appliedShift = set.shift
        time = TimeChangeAdjustedClock(base: clock, shift: set.shift)
        heard = nil
        try await readLog()
    }

    /// Writes what was seen up to now, for a good end.
    package func finish() async throws {
        if let ask, let known = heard, record.isLooking {
            let asked = time.now
            if asked.since(known) <= MonitoredWatch.patience, await answersSoon(ask) { heard = asked }
        }
        try await close()
    }

    /// Whoever ends the watcher does not wait for a cluster that is silent.
    private func answersSoon(_ ask: @escaping @Sendable () async throws -> Void) async -> Bool {
        await withTaskGroup(of: Bool.self) { group in
            group.addTask { await tryOrLog { try await ask() } != nil }
            group.addTask { [time] in
                try? await time.sleep(until: time.now + Self.pause)
                return false
            }
            defer { group.cancelAll() }
            return await group.next() ?? false
        }
    }

    private func follow() async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { [time] in
                for try await observation in self.control.observe(asking: self.ask, time: time) {
                    try await self.take(observation)
                }
            }
            group.addTask { try await self.keepBeating() }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    private func keepBeating() async throws {
        while true {
            try await time.sleep(until: time.now + beat)
            try await write()
            let shift = self.shift()
            if abs(shift.seconds - appliedShift.seconds) > Self.mostShift.seconds {
                throw ClockChangedError(shift: shift)
            }
        }
    }

    private func take(_ observation: ClusterWatchEvent) async throws {
        switch observation {
        case .snapshot(let cluster):
            let now = time.now
            heard = ask == nil ? nil : now
            record.look(at: cluster, now: now)
            hasLooked = true
            try await write()
            try await log.note(labels: cluster.labelsOfWorkloads)
            tell(.looking(workloads: record.workloads, nodes: record.nodes))
        case .change(let change): record.apply([change], now: time.now)
        case .relisted(let changes): record.apply(changes, now: time.now)
        // Answers may overtake each other.
        case .answered(let moment): heard = max(heard ?? moment, moment)
        case .interrupted(let reason, let since):
            heard = since ?? heard
            try await close()
            tell(.blind(reason: reason))
        }
    }

    /// Writes what changed, and vouches for the time up to the cluster's last word.
    private func write() async throws {
        guard record.isLooking else { return }
        let now = heard ?? time.now
        guard record.mayWrite(at: now) else { return }
        if let leap = record.leap(to: now, beat: beat) { tell(.leapt(leap)) }
        let (changed, until) = record.take(now: now)
        if let span = record.span {
            try await log.extendSpan(span, with: changed, until: until)
        } else {
            record.span = try await log.beginSpan(changed, at: until)
        }
        if let retention, record.isTimeToForget(now) { try await log.forget(before: now + (.zero - retention)) }
    }

    private func close() async throws {
        try await write()
        record.goBlind()
    }
}

/// Somebody has set the machine's clock while the watcher was at work.
private struct ClockChangedError: Error {
    /// Since the watcher began.
    var shift: Duration
}
