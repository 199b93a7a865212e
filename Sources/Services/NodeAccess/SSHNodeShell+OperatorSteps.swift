import Config
import Execution
import SSH
import Support

/// Runs scripts on the user's own computer. They get the same lock, fencing token and timeout as scripts on a node.
extension SSHNodeShell {
    /// Runs the script, unless another Evenkeel script for the same node is running on this computer.
    func executeOnOperatorComputer(
        _ script: String,
        _ work: PlaybookStepExecution,
        _ tail: ScriptOutputTail,
        _ fencingToken: ScriptFencingToken?
    ) async throws -> RemoteScriptResult {
        let (computer, limit) = (options.operatorComputer, work.step.timeout)
        let text = try RemoteScriptRenderer.render(
            script,
            environment: computer.variables.merging(work.variables) { $1 },
            timeout: limit,
            lock: work.takesLock ? computer.lock(for: work.node.node) : nil,
            fencingToken: fencingToken,
            isYesNoScript: work.isYesNoScript
        )
        work.reportActivity(.script(limit: limit) { tail.text })
        defer { tail.notices?.endScript() }
        let run: @Sendable () async throws -> RemoteScriptResult = { [clock = options.clock] in
            let elapsed = Self.stopwatch(clock)
            let result = try await computer.run(text, timeout: limit + Self.timeoutMargin) {
                tail.append(.standardOutput($0))
            }
            guard let (exit, errorText) = result else { return .timedOut }
            if let rejection = ScriptFencingToken.RejectionReason(exit: exit, errorText: errorText) {
                return .refused(rejection)
            }
            tail.append(.standardError(Array(errorText.utf8)))
            return .exited(exit, elapsed: elapsed())
        }
        // Limit how many checks run in parallel, because they start for many nodes at once. Only checks run without a
        // lock.
        return work.takesLock ? try await run() : try await operatorCheckSemaphore.withSlot(run)
    }

    /// Finds the script for this node that is still running on the operator's computer.
    func runningOperatorScript(for node: String, terminate: Bool) async throws -> RunningScriptProcess? {
        let computer = options.operatorComputer
        let text = RemoteScriptRenderer.findRunningScript(under: computer.lock(for: node), terminate: terminate)
        let output = ScriptOutputTail(secrets: [])
        let result = try await computer.run(text, timeout: Self.shortCommandTimeout) { output.append($0) }
        if result?.exit == .status(RemoteScriptRenderer.noScriptExitCode) { return nil }
        guard result?.exit == .status(0) else {
            throw UserError("the scripts on this computer cannot be listed: \(result?.errorText ?? "no answer")")
        }
        return RunningScriptProcess(output: output.text)
    }
}
