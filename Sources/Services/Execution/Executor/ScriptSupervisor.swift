import ClusterModel
import Config
import NodeAPI
import Rollout
import Support

/// Finds the scripts that run on machines, and terminates them when a user skips their node.
actor ScriptSupervisor: RunPart {
    unowned let executor: RunExecutor
    /// How often a user has asked to skip each node.
    private var skipRequests: [String: Int] = [:]
    private let skips = StopOrSkipRequestBroadcaster()

    init(_ executor: RunExecutor) { self.executor = executor }

    /// The timeout for the SSH command that finds or terminates a playbook script on a node.
    private static let endScriptTimeout: Duration = .seconds(15)

    func apply(_ event: RunEvent) {
        guard case .skipRequested(let node, _, _) = event else { return }
        skipRequests[node, default: 0] += 1
        skips.send()
    }

    /// Performs a step on the job's machine, with ``runSkippableStep(_:on:at:_:)``.
    ///
    /// - Parameter task: the name of the task that the step belongs to. Nil for the step of a node.
    func perform(
        _ step: PlaybookStep,
        of job: NodePlaybookSteps,
        inTask task: String? = nil,
        variables: [String: String],
        rebootedFrom: String?,
        guardedBy stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> PlaybookStepResult {
        try await runSkippableStep(step, on: task ?? job.target.node, at: job.target) { [shell] in
            try await shell.perform(
                step,
                on: job.target,
                variables: variables,
                rebootTimeout: job.rebootTimeout,
                rebootedFrom: rebootedFrom,
                stepGuard: stepGuard
            )
        }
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
        executor.steps.begin(step.name, on: node, at: time.now)
        var isDone = false
        defer { executor.steps.end(on: node, isDone: isDone, at: time.now) }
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

    func earlierScript(of job: NodePlaybookSteps, step index: Int, terminate: Bool) async throws -> EarlierScript {
        guard let step = job.steps.dropFirst(index).first ?? job.steps.last else { return .ended }
        return try await scriptState(like: step, on: job.target, terminate: terminate)
    }

    private func scriptState(
        like step: PlaybookStep,
        on target: NodeSSHTarget,
        terminate: Bool
    ) async throws -> EarlierScript {
        let answer = try await time.withTimeout(Self.endScriptTimeout) { [shell] () -> EarlierScript in
            await tryOrLog {
                try await shell.runningScript(like: step, on: target, terminate: terminate).map {
                    .running(process: $0.text)
                }
                    ?? .ended
            } ?? .unknown
        }
        return answer ?? .unknown
    }
}

/// Thrown when the run stops waiting for a step, because its node is skipped.
struct PlaybookStepSkippedError: Error {}
