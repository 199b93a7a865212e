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
    package static let watchTimeout: Duration = .seconds(15)
    /// If silences follow each other soon, the process may be too busy to hear. To read the whole cluster again makes it busier. So
    /// it doubles its patience each time, up to this.
    private static let maxWatchTimeout: Duration = .seconds(240)
    fileprivate static let stablePeriod: Duration = .seconds(600)
    private static let checkInterval: Duration = .seconds(5)
    /// Before a server is asked again that cannot be looked at.
    private static let retryDelay: Duration = .seconds(2)
    /// One that has just been restarted may refuse everybody for some seconds.
    private static let maxRejections = 5

    private let time: any WallClock
    private let startWatch: @Sendable () -> Stream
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
        startWatch = observe
        self.ask = ask
    }

    /// As `ClusterControl.observe()`; its interruptions say since when, and between them it is `.answered` again and again.
    package func observe() -> Stream {
        .following { try await watchWithRestarts($0) }
    }

    private func watchWithRestarts(_ emit: @escaping @Sendable (ClusterWatchEvent) -> Void) async throws {
        var (isLost, rejections) = (false, 0)
        var timeout = Self.watchTimeout
        while true {
            let lastResponse = LastResponseTracker(timeout: timeout)
            let begin = time.now
            do {
                try await watchUntilTimeout(lastResponse, emit)
                try Task.checkCancellation()
                let silence = lastResponse.knownUntil.map { " for \(DurationFormatter.text(time.now.since($0)))" } ?? ""
                emit(.interrupted(reason: "nothing was heard of the cluster\(silence)", since: lastResponse.knownUntil))
                DebugLog.retry("watch", reason: "the watch timed out")
                (isLost, rejections) = (true, 0)
                timeout =
                    time.now.since(begin) < Self.stablePeriod
                    ? min(timeout * 2, Self.maxWatchTimeout) : Self.watchTimeout
            } catch let error as ClusterAPIError {
                guard isLost, lastResponse.knownUntil == nil else { throw error }
                if case .unreachable = error { rejections = 0 } else { rejections += 1 }
                if rejections > Self.maxRejections { throw error }
                DebugLog.retry("watch", delay: Self.retryDelay, error: error)
                try await time.sleep(until: time.now + Self.retryDelay)
            }
        }
    }

    /// Returns after a silence that was too long; by then nothing more is told.
    private func watchUntilTimeout(
        _ lastResponse: LastResponseTracker,
        _ emit: @escaping @Sendable (ClusterWatchEvent) -> Void
    ) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await forwardEvents(lastResponse, emit) }
            group.addTask { try await checkLivenessRepeatedly(lastResponse, emit) }
            group.addTask { try await waitForTimeout(lastResponse) }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    private func forwardEvents(
        _ lastResponse: LastResponseTracker,
        _ emit: @Sendable (ClusterWatchEvent) -> Void
    ) async throws {
        for try await observation in startWatch() {
            let now = time.now
            switch observation {
            case .snapshot:
                guard lastResponse.recordResponse(sentAt: now, receivedAt: now, isSnapshot: true) else { return }
            case .interrupted(let reason, let since):
                emit(.interrupted(reason: reason, since: since ?? lastResponse.reset()))
                continue
            case .change, .relisted, .upToDate:
                guard lastResponse.recordResponse(sentAt: now, receivedAt: now) else { return }
            }
            emit(observation)
        }
    }

    /// A slow server answers, too: nobody waits for one answer before the next question.
    private func checkLivenessRepeatedly(
        _ lastResponse: LastResponseTracker,
        _ emit: @escaping @Sendable (ClusterWatchEvent) -> Void
    ) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            while true {
                try await time.sleep(until: time.now + Self.checkInterval)
                let sentAt = time.now
                group.addTask { try await checkLiveness(at: sentAt, lastResponse, emit) }
            }
        }
    }

    /// An answer vouches for the time up to its question.
    private func checkLiveness(
        at sentAt: Instant,
        _ lastResponse: LastResponseTracker,
        _ emit: @Sendable (ClusterWatchEvent) -> Void
    ) async throws {
        do {
            try await ask()
        } catch ClusterAPIError.unreachable {
            return lastResponse.recordFailure(sentAt: sentAt)
        } catch let error as ClusterAPIError {
            // A refusal is an answer.
            DebugLog.dropped(error)
        }
        if lastResponse.recordResponse(sentAt: sentAt, receivedAt: time.now) { emit(.upToDate(sentAt)) }
    }

    private func waitForTimeout(_ lastResponse: LastResponseTracker) async throws {
        repeat {
            try await time.sleep(until: time.now + Self.checkInterval)
        } while !lastResponse.isOverdue(at: time.now)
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

    private let timeout: Duration
    /// When it was seen whole, up to when it is known, and when the last word of it came: a slow answer is no silence.
    private let last = Mutex<Timestamps?>(nil)
    /// When the latest request that failed was sent.
    private let lastFailure = Mutex<Instant?>(nil)

    init(timeout: Duration) { self.timeout = timeout }

    var knownUntil: Instant? { last.withLock { $0?.moment } }

    func isOverdue(at now: Instant) -> Bool {
        last.withLock { last in last.map { hasTimedOut(since: $0, at: now) } ?? false }
    }

    func recordFailure(sentAt: Instant) { lastFailure.withLock { $0 = max($0 ?? sentAt, sentAt) } }

    /// The longer timeout is for a busy process. It does not apply after a calm time, or if the server has failed a request.
    private func hasTimedOut(since lastResponse: Timestamps, at now: Instant) -> Bool {
        let isStable = lastResponse.arrival.since(lastResponse.first) >= MonitoredWatch.stablePeriod
        let hasFailed = lastFailure.withLock { $0.map { $0 >= lastResponse.moment } ?? false }
        return now.since(lastResponse.arrival) > (isStable || hasFailed ? MonitoredWatch.watchTimeout : timeout)
    }

    /// - Parameter isBegin: it is seen whole.
    /// - Returns: false where the silence before was too long: what is heard now may be old.
    func recordResponse(sentAt moment: Instant, receivedAt now: Instant, isSnapshot: Bool = false) -> Bool {
        last.withLock { last in
            guard let known = last else {
                if isSnapshot { last = (now, moment, now) }
                return true
            }
            if hasTimedOut(since: known, at: now) { return false }
            last = (known.first, max(known.moment, moment), max(known.arrival, now))
            return true
        }
    }

    /// It is not followed any more, until it is seen whole again.
    func reset() -> Instant? {
        last.withLock { last in
            defer { last = nil }
            return last?.moment
        }
    }
}
