import BackendAPI
import ClusterModel
import Execution
import Foundation
import Operations
import Rollout
import Support
import UnixSignals

/// Halts a run safely on Ctrl-C, SIGTERM or loss of the terminal. A second Ctrl-C halts it sooner.
///
/// `evenkeel maintain` and `evenkeel agent` send SIGUSR1 instead, so that the journal can tell them from a user.
enum RunSignalHandler {
    /// Executes the run, and halts it safely if a signal arrives.
    ///
    /// - Parameters:
    ///   - serverWait: waits for an unreachable API server. A signal cancels this wait, so that the run can stop.
    ///   - files: the state files that record who paused the run.
    static func run(
        _ executor: RunExecutor,
        _ commands: SuggestedCommands,
        serverWait: APIServerWaiter? = nil,
        files: MaintenanceStateFiles? = nil,
        note: @escaping @Sendable (String) -> Void
    ) async throws -> RunExitResult {
        // A write to a closed terminal or pipe must not end the run.
        signal(SIGPIPE, SIG_IGN)
        // Do not let an exceeded file size limit kill the process. The write then fails, and the journal reports a
        // clear error.
        signal(SIGXFSZ, SIG_IGN)
        return try await withThrowingTaskGroup(of: RunFinalStatus?.self) { group in
            let signals = await UnixSignalsSequence(trapping: terminationSignals + [.sigusr1])
            let (marks, mark) = AsyncStream<Void>.makeStream()
            group.addTask { try await executor.run() }
            group.addTask {
                await listen(to: signals, executor, commands, files, note) {
                    mark.yield()
                    serverWait?.interrupt()
                }
                return nil
            }
            group.addTask {
                for await _ in marks { return nil }
                throw CancellationError()
            }
            defer { group.cancelAll() }
            var interrupted = false
            while let result = try await group.next() {
                if let conclusion = result {
                    return RunExitResult(conclusion: conclusion, isInterrupted: interrupted)
                }
                interrupted = true
            }
            throw CancellationError()
        }
    }

    /// Waits for a termination signal. If none arrives within two seconds, prints `what` to show what the process is
    /// waiting for.
    static func wait(for what: String, note: @Sendable (String) -> Void) async {
        let signals = await UnixSignalsSequence(trapping: terminationSignals)
        let time = MonotonicWallClock()
        guard (try? await time.sleep(until: time.now + .seconds(2))) != nil else { return }
        note("evenkeel: the run has ended; waiting for \(what) (Ctrl-C to stop waiting)")
        for await _ in signals { return }
    }

    private static func listen(
        to signals: UnixSignalsSequence,
        _ executor: RunExecutor,
        _ commands: SuggestedCommands,
        _ files: MaintenanceStateFiles?,
        _ note: @escaping @Sendable (String) -> Void,
        marking: @Sendable () -> Void
    ) async {
        var stage = 0
        for await signal in signals {
            defer { stage += 1 }
            let who = files?.pauseRequest
            // Record who stopped the run, except for a later SIGINT. Unattended maintenance sends that signal itself,
            // to hurry a slow stop.
            if who != nil || signal != .sigint || stage == 0 {
                executor.recordStopRequest(by: who != nil ? .person : signal == .sigusr1 ? .service : .signal, who: who)
            }
            if stage == 0 {
                let hint = signal == .sigint && who == nil ? "; press Ctrl-C again to stop sooner" : ""
                note("evenkeel: pausing; nodes in maintenance will finish first\(hint)")
                executor.interrupt()
                marking()
            } else if signal == .sigint, stage == 1 {
                note(
                    """
                    evenkeel: work on each node will stop after the current step; continue later with `evenkeel \
                    resume`
                    """
                )
                executor.hurry()
            } else {
                note("evenkeel: the run will stop once the current steps finish")
            }
            let status = await executor.status()
            for line in UnfinishedStepsMessage.lines(status, commands, at: MonotonicWallClock().now) {
                note("evenkeel: \(line)")
            }
        }
    }
}

/// How a run ended, and whether a signal had asked the run to stop.
struct RunExitResult: Sendable {
    var conclusion: RunFinalStatus
    var isInterrupted: Bool
}
