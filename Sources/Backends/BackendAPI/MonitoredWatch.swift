import ClusterModel
package import Support
import Synchronization

/// Follows a cluster, and notices when it has not seen it for a while.
///
/// A watch over a dead link looks like that of a quiet cluster, and a process that stood still reads late what happened
/// meanwhile, as if it happened now. So the cluster is asked every few seconds whether it still answers. After a longer
/// silence nothing that comes late is believed: the time since the last word is a gap, and all is looked at anew.
package struct MonitoredWatch: Sendable {
    package typealias Stream = AsyncThrowingStream<ClusterWatchEvent, any Error>

    /// The longest silence that is none.
    package static let patience: Duration = .seconds(15)
    /// If silences follow each other soon, the process may be too busy to hear. To read the whole cluster again makes it busier. So
    /// it doubles its patience each time, up to this.
    private static let mostPatience: Duration = .seconds(240)
    fileprivate static let soon: Duration = .seconds(600)
    private static let beat: Duration = .seconds(5)
    /// Before a server is asked again that cannot be looked at.
    private static let pause: Duration = .seconds(2)
    /// One that has just been restarted may refuse everybody for some seconds.
    private static let mostRefusals = 5

    private let time: any WallClock
    private let begin: @Sendable () -> Stream
    private let ask: @Sendable () async throws -> Void

    /// - Parameters:
    ///   - observe: follows the cluster from its beginning, as `ClusterControl.observe()` does.
    ///   - ask: as `Backend.confirmLiveState()`.
    package init(
        time: any WallClock,
        observe: @escaping @Sendable () -> Stream,
        ask: @escaping @Sendable () async throws -> Void
    ) {
        self.time = time
        begin = observe
        self.ask = ask
    }

    /// As `ClusterControl.observe()`; its interruptions say since when, and between them it is `.answered` again and again.
    package func observe() -> Stream {
        .following { try await follow($0) }
    }

    private func follow(_ tell: @escaping @Sendable (ClusterWatchEvent) -> Void) async throws {
        var (isLost, refusals) = (false, 0)
        var patience = Self.patience
        while true {
            let word = LastResponseTracker(patience: patience)
            let begin = time.now
            do {
                try await lookUntilSilent(word, tell)
                try Task.checkCancellation()
                let silence = word.moment.map { " for \(DurationFormatter.text(time.now.since($0)))" } ?? ""
                tell(.interrupted(reason: "nothing was heard of the cluster\(silence)", since: word.moment))
                DebugLog.retry("watch", reason: "the watch timed out")
                (isLost, refusals) = (true, 0)
                patience = time.now.since(begin) < Self.soon ? min(patience * 2, Self.mostPatience) : Self.patience
            } catch let error as ClusterAPIError {
                guard isLost, word.moment == nil else { throw error }
                if case .unreachable = error { refusals = 0 } else { refusals += 1 }
                if refusals > Self.mostRefusals { throw error }
                DebugLog.retry("watch", delay: Self.pause, error: error)
                try await time.sleep(until: time.now + Self.pause)
            }
        }
    }

    /// Returns after a silence that was too long; by then nothing more is told.
    private func lookUntilSilent(
        _ word: LastResponseTracker,
        _ tell: @escaping @Sendable (ClusterWatchEvent) -> Void
    ) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await look(word, tell) }
            group.addTask { try await keepAsking(word, tell) }
            group.addTask { try await awaitSilence(word) }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    private func look(_ word: LastResponseTracker, _ tell: @Sendable (ClusterWatchEvent) -> Void) async throws {
        for try await observation in begin() {
            let now = time.now
            switch observation {
            case .snapshot: guard word.hear(of: now, at: now, isBegin: true) else { return }
            case .interrupted(let reason, let since):
                tell(.interrupted(reason: reason, since: since ?? word.lose()))
                continue
            case .change, .relisted, .answered: guard word.hear(of: now, at: now) else { return }
            }
            tell(observation)
        }
    }

    /// A slow server answers, too: nobody waits for one answer before the next question.
    private func keepAsking(
        _ word: LastResponseTracker,
        _ tell: @escaping @Sendable (ClusterWatchEvent) -> Void
    ) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            while true {
                try await time.sleep(until: time.now + Self.beat)
                let asked = time.now
                group.addTask { try await askOnce(at: asked, word, tell) }
            }
        }
    }

    /// An answer vouches for the time up to its question.
    private func askOnce(
        at asked: Instant,
        _ word: LastResponseTracker,
        _ tell: @Sendable (ClusterWatchEvent) -> Void
    ) async throws {
        do {
            try await ask()
        } catch ClusterAPIError.unreachable {
            return word.noteFailure(askedAt: asked)
        } catch let error as ClusterAPIError {
            // A refusal is an answer.
            DebugLog.dropped(error)
        }
        if word.hear(of: asked, at: time.now) { tell(.answered(asked)) }
    }

    private func awaitSilence(_ word: LastResponseTracker) async throws {
        repeat { try await time.sleep(until: time.now + Self.beat) } while !word.isOverdue(at: time.now)
    }
}

extension ClusterMaintenanceAPI {
    /// Follows the cluster, by a `Lookout` where it can be asked whether it still answers.
    package func observe(
        asking ask: (@Sendable () async throws -> Void)?,
        time: any WallClock
    ) -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        guard let ask else { return observe() }
        return MonitoredWatch(time: time, observe: { self.observe() }, ask: ask).observe()
    }
}

/// When a cluster was heard of last; unknown until it was seen whole.
private final class LastResponseTracker: Sendable {
    private typealias Timestamps = (first: Instant, moment: Instant, arrival: Instant)

    private let patience: Duration
    /// When it was seen whole, up to when it is known, and when the last word of it came: a slow answer is no silence.
    private let last = Mutex<Timestamps?>(nil)
    /// When the latest request that failed was sent.
    private let lastFailure = Mutex<Instant?>(nil)

    init(patience: Duration) { self.patience = patience }

    var moment: Instant? { last.withLock { $0?.moment } }

    func isOverdue(at now: Instant) -> Bool {
        last.withLock { last in last.map { isTooLong(since: $0, at: now) } ?? false }
    }

    func noteFailure(askedAt asked: Instant) { lastFailure.withLock { $0 = max($0 ?? asked, asked) } }

    /// The longer timeout is for a busy process. It does not apply after a calm time, or if the server has failed a request.
    private func isTooLong(since word: Timestamps, at now: Instant) -> Bool {
        let isCalm = word.arrival.since(word.first) >= MonitoredWatch.soon
        let hasFailed = lastFailure.withLock { $0.map { $0 >= word.moment } ?? false }
        return now.since(word.arrival) > (isCalm || hasFailed ? MonitoredWatch.patience : patience)
    }

    /// - Parameter isBegin: it is seen whole.
    /// - Returns: false where the silence before was too long: what is heard now may be old.
    func hear(of moment: Instant, at now: Instant, isBegin: Bool = false) -> Bool {
        last.withLock { last in
            guard let known = last else {
                if isBegin { last = (now, moment, now) }
                return true
            }
            if isTooLong(since: known, at: now) { return false }
            last = (known.first, max(known.moment, moment), max(known.arrival, now))
            return true
        }
    }

    /// It is not followed any more, until it is seen whole again.
    func lose() -> Instant? {
        last.withLock { last in
            defer { last = nil }
            return last?.moment
        }
    }
}
