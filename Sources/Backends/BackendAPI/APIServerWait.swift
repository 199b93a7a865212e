import ClusterModel
package import Support
import Synchronization

/// Lets a command that continues a run wait for the cluster's API, until the run follows the cluster and waits by itself.
///
/// A step of the run may be restarting the API server. All requests of the command share one wait and one deadline.
package final class APIServerWait: Sendable {
    private struct State {
        var isActive = true
        var isInterrupted = false
        var since: Instant?
        var lastNote: Instant?
        /// Once the wait has failed, every further request fails with the same error.
        var failure: ClusterAPIError?
    }

    /// How long a run waits for the API. A control plane of one machine is away for as long as its reboot takes.
    package static let timeout: Duration = .seconds(3600)
    private static let retryInterval: Duration = .seconds(2)
    private static let noteInterval: Duration = .seconds(60)

    private let run: String
    private let steps: String
    private let time: any WallClock
    private let note: @Sendable (String) -> Void
    private let state = Mutex(State())

    /// - Parameters:
    ///   - run: names the run in messages.
    ///   - steps: the step that may still be running, by node.
    ///   - note: gets a line when the wait begins, and then every minute.
    package init(run: String, steps: [String: String], time: any WallClock, note: @escaping @Sendable (String) -> Void)
    {
        (self.run, self.time, self.note) = (run, time, note)
        let named = steps.sorted { $0.key < $1.key }.prefix(3).map { "\u{201C}\($0.value)\u{201D} on \($0.key)" }
        let others = steps.count > named.count ? " and \(steps.count - named.count) more" : ""
        self.steps = steps.isEmpty ? "" : "; step \(named.joined(separator: ", "))\(others) may still be running"
    }

    package var isActive: Bool { state.withLock(\.isActive) }

    /// True if a signal has made a waiting request fail.
    package var wasInterrupted: Bool { state.withLock { $0.isInterrupted && $0.failure != nil } }

    /// From now on requests have their usual timeouts.
    package func end() { state.withLock { $0.isActive = false } }

    /// Waiting requests fail at their next try.
    package func interrupt() { state.withLock { $0.isInterrupted = true } }

    /// Returns when the request that failed with `error` is to be sent again.
    ///
    /// - Throws: `ControlError.unreachable` after the limit or an interruption.
    package func pause(after error: ClusterAPIError) async throws {
        let now = time.now
        let line: String? = try state.withLock { state in
            let since = state.since ?? now
            state.since = since
            if state.failure == nil, state.isInterrupted || now.since(since) >= Self.timeout {
                let end =
                    state.isInterrupted
                    ? "interrupted while" : "gave up after \(DurationFormatter.text(Self.timeout)) of"
                state.failure = .unreachable(
                    "\(end) waiting for the API server\(steps); run this command again when it answers: \(error)"
                )
            }
            if let failure = state.failure { throw failure }
            if let last = state.lastNote, now.since(last) < Self.noteInterval { return nil }
            state.lastNote = now
            let left = DurationFormatter.text((since + Self.timeout).since(now))
            return
                "waiting for the API server to continue \(run), for up to \(left) (Ctrl-C ends the wait)\(steps): \(error)"
        }
        if let line { note(line) }
        DebugLog.retry("wait-for-server", delay: Self.retryInterval, error: error)
        try await time.sleep(until: now + Self.retryInterval)
    }
}

extension APIServerWait? {
    /// Repeats `body` while the cluster is unreachable. If this optional is nil, `body` runs once.
    package func retrying<Value>(_ body: () async throws -> Value) async throws -> Value {
        while true {
            do {
                return try await body()
            } catch ClusterAPIError.unreachable(let reason) {
                guard let wait = self, wait.isActive else { throw ClusterAPIError.unreachable(reason) }
                try await wait.pause(after: .unreachable(reason))
            }
        }
    }
}
