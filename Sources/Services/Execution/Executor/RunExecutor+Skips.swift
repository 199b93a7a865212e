import ClusterModel
import Config
import Rollout
import Support

/// A person may let the run do without a node. What is at work on its machine ends then, and the others go on.
extension RunExecutor {
    /// So long a machine may take to answer that its script has to end.
    private static let endScriptTimeout: Duration = .seconds(15)

    /// Lets the run do without the node from now on.
    ///
    /// - Parameter who: USER@HOST.
    package nonisolated func skip(_ node: String, by who: String) {
        enqueue(.outcome([.skipWanted(node: node, by: who)], of: nil))
    }

    /// Whether anybody still wants the step that is next or at work on the node.
    func isWanted(on node: String) -> Bool {
        stateMachine.nodes[node].map { $0.skippedBy == nil && $0.phase != .skipped } ?? false
    }

    /// Does a step until it ends or a person wants the run to do without the node.
    ///
    /// The step's script is told to end then, and its own undo may still run. Where none is at work, as while the machine
    /// reboots, or the machine does not answer, nothing is waited for.
    ///
    /// - Throws: ``StepSkipped`` in that case, and what `body` throws.
    func runSkippableStep(
        _ step: PlaybookStep,
        on node: String,
        at target: NodeSSHTarget,
        _ body: @escaping @Sendable () async throws -> StepReport
    ) async throws -> StepReport {
        let known = skipRequests[node, default: 0]
        steps.begin(step.name, on: node, at: time.now)
        var isDone = false
        defer { steps.end(on: node, isDone: isDone, at: time.now) }
        return try await withThrowingTaskGroup(of: StepReport?.self) { group in
            group.addTask { try await body() }
            group.addTask {
                try await self.endScripts(on: node, step, at: target, after: known)
                return nil
            }
            defer { group.cancelAll() }
            guard let report = try await group.next() ?? nil else { throw StepSkippedError() }
            isDone = report.outcome == .done
            return report
        }
    }

    /// Ends the script that is at work whenever a person wants to do without the node. Returns once there was none.
    ///
    /// A second wish is meant for what has followed the first script: the undo of its step.
    private func endScripts(
        on node: String,
        _ step: PlaybookStep,
        at target: NodeSSHTarget,
        after known: Int
    ) async throws {
        var known = known
        while true {
            let count = skips.count
            if skipRequests[node, default: 0] <= known {
                await skips.next(after: count)
                try Task.checkCancellation()
                continue
            }
            known = skipRequests[node, default: 0]
            let script = try await withTimeout(Self.endScriptTimeout) { [shell] in
                try await shell.runningScript(like: step, on: target, terminate: true)
            }
            if script == nil { return }
        }
    }

    /// - Returns: nil where it took too long, or failed.
    func withTimeout<Value: Sendable>(
        _ limit: Duration,
        _ body: @escaping @Sendable () async throws -> Value?
    ) async throws -> Value? {
        try await withThrowingTaskGroup(of: Value?.self) { group in
            group.addTask { await tryOrLog { try await body() } }
            group.addTask { [time] in
                try await time.sleep(until: time.now + limit)
                return nil
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }
}

/// Nothing is waited for any more on a node that the run does without.
struct StepSkippedError: Error {}
