import ClusterModel
import Config
import Rollout
import Support
import Synchronization

/// Skips a node at a user's request. The playbook script on that node is terminated, and the other nodes continue.
extension RunExecutor {
    /// The timeout for the SSH command that finds or terminates a playbook script on a node.
    static let endScriptTimeout: Duration = .seconds(15)

    /// Makes the run skip the node.
    ///
    /// - Parameter who: the user, as `USER@HOST`.
    package func skip(_ node: String, by who: String) {
        enqueue(.outcome([stateMachine.run.recorded.skipRequest(for: node, by: who)], of: nil))
    }

    package func isSkipPermanent(_ node: String) -> Bool { stateMachine.run.recorded.isSkipPermanent(node) }

    /// False if the node is skipped, or if a user has asked to skip it.
    func shouldRunSteps(on node: String) -> Bool {
        if let task = stateMachine.run.runningTask(named: node) {
            return stateMachine.run.recorded.progress(of: task).skippedBy == nil
        }
        return stateMachine.run.nodes[node].map { $0.skippedBy == nil && $0.phase != .skipped } ?? false
    }

    /// Returns safety checks that also keep a step from starting after a skip.
    ///
    /// A skip might have ended the step's `check`, which then looks like "not done yet". An `undo` may still run.
    func stoppingAfterSkip(
        _ stepGuard: PlaybookStepPermissionCallbacks,
        on node: String
    ) -> PlaybookStepPermissionCallbacks {
        var stepGuard = stepGuard
        let hasChangedAnything = Atomic(false)
        stepGuard.requestPermission = { [check = stepGuard.requestPermission] in
            try await check()
            let isFirstChange = !hasChangedAnything.exchange(true, ordering: .relaxed)
            if isFirstChange, await !self.shouldRunSteps(on: node) { throw PlaybookStepSkippedError() }
        }
        return stepGuard
    }

    /// Returns the events for a step that has failed, possibly because a skip has ended its script.
    func events(forFailedStep step: Int, on node: String, _ report: PlaybookStepResult) -> [RunEvent] {
        var report = report
        if stateMachine.run.recorded.isSkipPermanent(node) {
            report.failure = "ended by the skip (\(report.failure ?? "failed"))"
            return [.stepFinished(node: node, step: step, report: report)]
        }
        let skip = stateMachine.run.nodes[node]?.skippedBy.map(NodeSkipReason.requested)
        let reason = skip.map { "\($0.text): step \u{201C}\(report.name)\u{201D} was ended" } ?? report.failureMessage
        return [
            .stepFinished(node: node, step: step, report: report),
            .nodeFailed(node: node, phase: .inMaintenance, reason: reason),
        ]
    }

    /// Runs a playbook step, and terminates its script if a user skips the node.
    ///
    /// - Throws: ``PlaybookStepSkippedError`` if the user skips the node while no script runs, for example during a
    ///   reboot.
    func runSkippableStep(
        _ step: PlaybookStep,
        on node: String,
        at target: NodeSSHTarget,
        _ body: @escaping @Sendable () async throws -> PlaybookStepResult
    ) async throws -> PlaybookStepResult {
        let known = skipRequests[node, default: 0]
        steps.begin(step.name, on: node, at: time.now)
        var isDone = false
        defer { steps.end(on: node, isDone: isDone, at: time.now) }
        return try await withThrowingTaskGroup(of: PlaybookStepResult?.self) { group in
            group.addTask { try await body() }
            group.addTask {
                try await self.endScripts(on: node, step, at: target, after: known)
                return nil
            }
            defer { group.cancelAll() }
            guard let report = try await group.next() ?? nil else { throw PlaybookStepSkippedError() }
            isDone = report.outcome == .done
            return report
        }
    }

    /// Kills the node's running playbook script whenever a user asks to skip the node. Returns if there is no script to
    /// kill.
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
                await skips.waitForRequest(after: count)
                try Task.checkCancellation()
                continue
            }
            known = skipRequests[node, default: 0]
            guard case .running = try await scriptState(like: step, on: target, terminate: true) else { return }
        }
    }
}

/// Thrown when the run stops waiting for a step, because its node is skipped.
struct PlaybookStepSkippedError: Error {}
