import ClusterModel
package import Support
import Synchronization

/// Waits for an unreachable API server while a command resumes a run. A playbook step might be restarting the server.
///
/// All requests share one deadline. The waiting ends when the run starts to watch the cluster.
package final class APIServerWaiter: Sendable {
    private struct MutexProtectedState {
        var isActive = true
        var isInterrupted = false
        var since: Instant?
        var lastNote: Instant?
        /// Set when Evenkeel has given up waiting for the API server. Every further request then fails with this error.
        var failure: ClusterAPIError?
    }

    /// The maximum time that a run waits for the API server. A single-node control plane is down for its whole reboot.
    package static let timeout: Duration = .seconds(3600)
    private static let retryInterval: Duration = .seconds(2)
    private static let noteInterval: Duration = .seconds(60)

    private let run: String
    private let steps: String
    private let time: any WallClock
    private let note: @Sendable (String) -> Void
    private let state = Mutex(MutexProtectedState())

    /// - Parameters:
    ///   - run: the run's name, for messages.
    ///   - steps: the playbook step that might still be executing, by node.
    ///   - note: gets a message when the wait begins, and then every minute.
    package init(run: String, steps: [String: String], time: any WallClock, note: @escaping @Sendable (String) -> Void)
    {
        (self.run, self.time, self.note) = (run, time, note)
        let named = steps.sorted { $0.key < $1.key }.prefix(3).map { "\u{201C}\($0.value)\u{201D} on \($0.key)" }
        let others = steps.count > named.count ? " and \(steps.count - named.count) more" : ""
        self.steps = steps.isEmpty ? "" : "; step \(named.joined(separator: ", "))\(others) may still be running"
    }

    package var isActive: Bool { state.withLock(\.isActive) }

    /// True if a signal, such as Ctrl-C, has ended the wait for the API server.
    package var wasInterrupted: Bool { state.withLock { $0.isInterrupted && $0.failure != nil } }

    /// From now on, requests have their usual timeouts.
    package func stopWaiting() { state.withLock { $0.isActive = false } }

    /// Makes all requests that are waiting for the API server fail at their next attempt.
    package func interrupt() { state.withLock { $0.isInterrupted = true } }

    /// Pauses after a request has failed with `error`. The caller then retries the request.
    ///
    /// - Throws: `ClusterAPIError.unreachable` if the wait for the API server has timed out or was interrupted.
    package func pause(after error: ClusterAPIError) async throws {
        let now = time.now
        let line: String? = try state.withLock { state in
            let since = state.since ?? now
            state.since = since
            if state.failure == nil, state.isInterrupted || now.since(since) >= Self.timeout {
                let end =
                    state.isInterrupted
                    ? "interrupted while" : "timed out after \(DurationFormatter.text(Self.timeout)) of"
                state.failure = .unreachable(
                    "\(end) waiting for the API server\(steps). Rerun this command once the API server responds (last error: \(error))"
                )
            }
            if let failure = state.failure { throw failure }
            if let last = state.lastNote, now.since(last) < Self.noteInterval { return nil }
            state.lastNote = now
            let left = DurationFormatter.text((since + Self.timeout).since(now))
            return
                "waiting for the API server before resuming \(run) (up to \(left); Ctrl-C to stop waiting)\(steps); last error: \(error)"
        }
        if let line { note(line) }
        DebugLog.retry("wait-for-server", delay: Self.retryInterval, error: error)
        try await time.sleep(until: now + Self.retryInterval)
    }
}

extension APIServerWaiter? {
    /// Repeats `body` while the cluster is unreachable. If called on a nil `APIServerWaiter`, runs `body` only once.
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
