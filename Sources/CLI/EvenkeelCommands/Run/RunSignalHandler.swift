import BackendAPI
import ClusterModel
import Execution
import Foundation
import Rollout
import Support
import UnixSignals

/// A run that the first Ctrl-C, SIGTERM or the loss of its terminal brings to a safe halt, and a second Ctrl-C to an
/// earlier one. `evenkeel maintain` and the agent stop their run with SIGUSR1, so that its record tells them from a person.
enum RunSignalHandler {
    /// - Parameters:
    ///   - commands: what the person may type next.
    ///   - serverWait: a signal ends it, because the run cannot stop while it waits for the API.
    ///   - files: `evenkeel pause` leaves its sender's name there.
    ///   - note: tells the person that the signal has arrived.
    static func run(
        _ executor: RunExecutor,
        _ commands: SuggestedCommands,
        serverWait: APIServerWait? = nil,
        files: ScheduledMaintenanceStateFiles? = nil,
        note: @escaping @Sendable (String) -> Void
    ) async throws -> InterruptibleRunResult {
        // Writing to a terminal or a pipe that is gone must not end the run.
        signal(SIGPIPE, SIG_IGN)
        // A file that may not grow is an error of the journal, with its own message.
        signal(SIGXFSZ, SIG_IGN)
        return try await withThrowingTaskGroup(of: RunConclusion?.self) { group in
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
                    return InterruptibleRunResult(conclusion: conclusion, isInterrupted: interrupted)
                }
                interrupted = true
            }
            throw CancellationError()
        }
    }

    /// Says after two seconds what is waited for, and returns when a signal ends the wait.
    static func wait(for what: String, note: @Sendable (String) -> Void) async {
        let signals = await UnixSignalsSequence(trapping: terminationSignals)
        let time = MonotonicWallClock()
        guard (try? await time.sleep(until: time.now + .seconds(2))) != nil else { return }
        note("evenkeel: the run is over; waiting for \(what) (Ctrl-C ends the wait)")
        for await _ in signals { return }
    }

    private static func listen(
        to signals: UnixSignalsSequence,
        _ executor: RunExecutor,
        _ commands: SuggestedCommands,
        _ files: ScheduledMaintenanceStateFiles?,
        _ note: @escaping @Sendable (String) -> Void,
        marking: @Sendable () -> Void
    ) async {
        var stage = 0
        for await signal in signals {
            defer { stage += 1 }
            let who = files?.pauseRequest
            // A service sends SIGINT too, when its first request takes too long.
            if who != nil || signal != .sigint || stage == 0 {
                executor.recordStopRequest(by: who != nil ? .person : signal == .sigusr1 ? .service : .signal, who: who)
            }
            if stage == 0 {
                note(
                    "evenkeel: stopping safely: nodes in maintenance are finished first; press Ctrl-C again to stop sooner"
                )
                executor.interrupt()
                marking()
            } else if signal == .sigint, stage == 1 {
                note("evenkeel: each node stops after its present step; `evenkeel resume` continues from there")
                executor.hurry()
            } else {
                note("evenkeel: the run stops once the present steps have ended")
            }
            let status = await executor.status()
            for line in UnfinishedStepsMessage.lines(status, commands, at: MonotonicWallClock().now) {
                note("evenkeel: \(line)")
            }
        }
    }
}

/// How a run ended, and whether a signal had asked for it.
struct InterruptibleRunResult: Sendable {
    var conclusion: RunConclusion
    var isInterrupted: Bool
}
