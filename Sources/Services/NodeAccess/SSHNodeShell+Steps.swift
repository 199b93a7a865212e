import ClusterModel
package import Config
package import Execution
package import Rollout
import SSH
import Support

/// A playbook step on a machine: check, upload, run, reboot, verify, and undo after a failure.
extension SSHNodeShell {
    /// Does the step as ``NodeShell`` says.
    ///
    /// The check is asked once, before the first attempt. Once a reboot has begun, further attempts neither run the
    /// script again nor reboot a machine that has come back: they wait for it, and verify.
    ///
    /// - Throws: ``SSHError`` where no connection can be had or nothing may run, `CancellationError`, what `pass` throws, and
    ///   ``Ports/StepOvertaken``.
    package func perform(
        _ step: PlaybookStep,
        on node: NodeSSHTarget,
        variables: [String: String],
        rebootTimeout: Duration,
        rebootedFrom: String?,
        pass: StepGuard
    ) async throws -> StepReport {
        var work = NodeStepContext(step: step, node: node, variables: variables, rebootTimeout: rebootTimeout)
        work.ticket = pass.ticket
        work.reportActivity = pass.onActivity
        if step.reboot { work.bootID = rebootedFrom }
        do {
            if work.bootID == nil, try await isDone(work) {
                return StepReport(name: step.name, outcome: .alreadyDone)
            }
            let notices = ScriptReportMessageScanner(secrets: options.allSecrets) {
                pass.onActivity(.notice(step: step.name, text: $0))
            }
            var attempt = 1
            while true {
                let tail = ScriptOutputTail(secrets: options.allSecrets, notices: notices)
                let failure = try await runAttempt(&work, tail, pass)
                guard let failure else {
                    return StepReport(work, attempts: attempt, output: tail.text, failure: nil)
                }
                let isLast = attempt > step.retries ? true : await !pass.mayRetry()
                if isLast { return try await undoAndReport(work, attempt, tail, pass, after: failure) }
                let report = StepReport(work, attempts: attempt, output: tail.text, failure: redacted(failure))
                pass.onActivity(
                    .retry(step: step.name, failedAttempt: attempt, of: step.retries + 1, reason: report.cause)
                )
                let delay = Self.pause(afterAttempt: attempt)
                let fields = ["node": work.node.node, "step": step.name]
                DebugLog.retry("step", attempt: attempt, delay: delay, reason: "the step failed", fields)
                try await time.sleep(until: time.now + delay)
                attempt += 1
            }
        } catch let error as PlaybookScriptError {
            return StepReport(work, attempts: 1, output: "", failure: error.description)
        }
    }

    /// Asks as ``NodeShell`` says: exit status 0 is yes, 1 is no, and anything else a failure, so that a broken script
    /// leaves out no node.
    package func checkNeeded(
        script: String,
        on node: NodeSSHTarget,
        variables: [String: String]
    ) async throws -> StepReport {
        try await ask(needed: script, on: node, variables: variables, takesLock: true)
    }

    /// - Parameter takesLock: see ``StepWork/takesLock``.
    package func ask(
        needed script: String,
        on node: NodeSSHTarget,
        variables: [String: String],
        takesLock: Bool
    ) async throws -> StepReport {
        let step = PlaybookStep(name: "needed", check: script)
        var work = NodeStepContext(step: step, node: node, variables: variables, rebootTimeout: .zero)
        (work.isYesNoScript, work.takesLock) = (true, takesLock)
        let tail = ScriptOutputTail(secrets: options.allSecrets)
        let end = try await executeRetryingOnce(script, work, tail)
        if case .connectionLost(let error) = end { throw error }
        if case .exited(.status(RemoteScriptRenderer.answerNoExitCode), _) = end {
            return StepReport(name: step.name, outcome: .alreadyDone)
        }
        return StepReport(work, attempts: 1, output: tail.text, failure: end.failure(limit: step.timeout))
    }

    /// 2 s after the first attempt, then twice as long each time, up to 30 s.
    static func pause(afterAttempt attempt: Int) -> Duration {
        .seconds(min(1 << min(attempt, 5), 30))
    }

    /// One attempt at all but the check.
    ///
    /// - Returns: why it failed, or nil.
    private func runAttempt(
        _ work: inout NodeStepContext,
        _ tail: ScriptOutputTail,
        _ pass: StepGuard
    ) async throws -> String? {
        if work.bootID == nil, !work.step.uploads.isEmpty {
            try await pass.waitForPermission(clock: time)
            if let failure = try await upload(work) { return failure }
        }
        if work.bootID == nil, let script = work.step.run {
            let end = try await execute(script, work, tail, by: pass)
            // Only the first attempt can meet what an earlier process has left.
            work.hasRun = true
            if let failure = end.failure(limit: work.step.timeout) {
                guard case .connectionLost = end else { return failure }
                if let failure = try await failureUnlessDone(work, failure) { return failure }
            }
        }
        if work.step.reboot, let failure = try await reboot(&work, tail, pass) { return failure }
        if let script = work.step.verify {
            let end = try await executeRetryingOnce(script, work, tail)
            if let failure = end.failure(limit: work.step.timeout) { return "verify: \(failure)" }
        }
        return nil
    }

    /// A reason may name a file whose path has a secret in it.
    func redacted(_ text: String) -> String {
        let tail = ScriptOutputTail(secrets: options.allSecrets)
        tail.append(Array(text.utf8))
        return tail.text
    }

    /// Runs the step's undo, if it has one.
    ///
    /// - Returns: the failed step's report: the reason, with what came of the undo.
    private func undoAndReport(
        _ work: NodeStepContext,
        _ attempts: Int,
        _ tail: ScriptOutputTail,
        _ pass: StepGuard,
        after reason: String
    ) async throws -> StepReport {
        var undoFailure: String?
        if let script = work.step.undo {
            var pass = pass
            pass.ticket = pass.ticket?.forUndo
            do {
                undoFailure = try await executeRetryingOnce(script, work, tail, by: pass).failure(
                    limit: work.step.timeout
                )
            } catch let error as SSHError { undoFailure = "\(error)" }
        }
        let isUndone = work.step.undo != nil && undoFailure == nil
        let end = isUndone ? "; undone" : undoFailure.map { "; undo: \($0)" } ?? ""
        var report = StepReport(work, attempts: attempts, output: tail.text, failure: redacted(reason + end))
        if isUndone { report.isUndone = true }
        return report
    }

    // MARK: Scripts

    private func isDone(_ work: NodeStepContext) async throws -> Bool {
        guard let check = work.step.check else { return false }
        let end = try await executeRetryingOnce(check, work, ScriptOutputTail(secrets: options.allSecrets))
        if case .connectionLost(let error) = end { throw error }
        return end.failure(limit: work.step.timeout) == nil
    }

    /// Asks the node, and else the step's check, whether a script did its work before its connection was lost.
    private func failureUnlessDone(_ work: NodeStepContext, _ failure: String) async throws -> String? {
        do {
            if let ticket = work.ticket {
                let query = StepGuard(ticket: ticket.forStatusQuery)
                let end = try await executeRetryingOnce("exit 1", work, ScriptOutputTail(secrets: []), by: query)
                if end == .refused(.ended) { return nil }
            }
            guard work.step.check != nil else { return failure }
            return try await isDone(work) ? nil : "\(failure); the step's check says that it is not done"
        } catch let overtaken as StepSupersededError {
            throw overtaken
        } catch {
            return
                "\(failure); \(work.step.check == nil ? "the node" : "the step's check") could not be asked: \(error)"
        }
    }

    /// For scripts that only look.
    func executeRetryingOnce(
        _ script: String,
        _ work: NodeStepContext,
        _ tail: ScriptOutputTail,
        by pass: StepGuard? = nil
    ) async throws -> RemoteScriptResult {
        let end = try await execute(script, work, tail, by: pass)
        guard case .connectionLost(let error) = end else { return end }
        DebugLog.retry("step", attempt: 1, error: error, ["node": work.node.node, "step": work.step.name])
        return try await execute(script, work, tail, by: pass)
    }

    /// Runs a script, once no other one of Evenkeel's runs on the node: one may have outlived the process or the
    /// connection that started it. It ends with its own step's time limit at the latest.
    ///
    /// - Parameter pass: of a script that changes something, which is asked for before each try; nil for one that looks.
    /// - Throws: ``Ports/StepOvertaken`` where the node has seen a later run.
    func execute(
        _ script: String,
        _ work: NodeStepContext,
        _ tail: ScriptOutputTail,
        by pass: StepGuard? = nil
    ) async throws -> RemoteScriptResult {
        let deadline = time.now + work.step.timeout + RemoteScriptRenderer.killDelay
        var ticket = pass?.ticket ?? work.ticket?.forReadOnlyScript
        if work.hasRun { ticket?.skipsIfSucceeded = false }
        while true {
            try await pass?.waitForPermission(clock: time)
            let end = try await executeUnlessBusy(script, work, tail, ticket)
            if end == .refused(.overtaken) { throw StepSupersededError() }
            guard end == .refused(.busy), time.now < deadline else { return end }
            if await pass?.mayRetry() == false { return end }
            work.reportActivity(.busyMachine)
            let fields = ["node": work.node.node, "step": work.step.name]
            DebugLog.retry("step", delay: Self.busyPause, reason: "another step runs on the node", fields)
            try await time.sleep(until: min(time.now + Self.busyPause, deadline))
        }
    }

    private static let busyPause: Duration = .seconds(1)

    /// The node enforces the script's time limit, and this side does with a margin.
    private func executeUnlessBusy(
        _ script: String,
        _ work: NodeStepContext,
        _ tail: ScriptOutputTail,
        _ ticket: ScriptFencingToken?
    ) async throws -> RemoteScriptResult {
        let limit = work.step.timeout
        let text = try RemoteScriptRenderer.render(
            script,
            environment: work.variables,
            timeout: limit,
            lock: work.takesLock ? NodeScriptLock(node: work.node.node) : nil,
            ticket: ticket,
            isYesNoScript: work.isYesNoScript
        )
        let become = options.become(work.step, user: work.node.ssh.user)
        let (command, preamble) = RemoteScriptRenderer.invocation(become)
        let connection = try await connection(to: work.node)
        let elapsed = Self.stopwatch(options.clock)
        work.reportActivity(.script(limit: limit) { tail.text })
        defer { tail.notices?.endScript() }
        do {
            let result = try await connection.execute(
                command,
                purpose: "step \(work.step.name)",
                standardInput: preamble + text,
                timeout: limit + RemoteScriptRenderer.killDelay + .seconds(5),
                outputLimit: 128,
                onOutput: { if !$0.isRefusal { tail.append($0) } }
            )
            if let refusal = result.refusal { return .refused(refusal) }
            return .exited(result.exit, elapsed: elapsed())
        } catch SSHError.commandTimedOut {
            await closeConnection(work.node)
            return .timedOut
        } catch let error as SSHError where error.meansLostConnection {
            await closeConnection(work.node)
            return .connectionLost(error)
        }
    }

    private static func stopwatch(_ clock: some Clock<Duration>) -> () -> Duration {
        let start = clock.now
        return { start.duration(to: clock.now) }
    }
}

/// One step on one machine.
struct NodeStepContext {
    var step: PlaybookStep
    var node: NodeSSHTarget
    var variables: [String: String]
    var rebootTimeout: Duration
    /// The boot id from before the step's reboot, once that has begun.
    var bootID: String?
    /// What its scripts show the node.
    var ticket: ScriptFencingToken?
    /// False for the scripts of a plan: they leave no lock file on the node, and never make a run wait.
    var takesLock = true
    /// The script answers no with exit code 1.
    var isYesNoScript = false
    /// This process has run the step's script.
    var hasRun = false
    /// Told what its scripts do, as they begin.
    var reportActivity: @Sendable (StepActivity) -> Void = { _ in }
    /// Told about files on their way, by their paths here.
    var progress: (@Sendable (String, SSHTransferProgress) -> Void)?
}

extension SSHOutput {
    fileprivate var isRefusal: Bool {
        guard case .standardError(let bytes) = self else { return false }
        return ScriptFencingToken.RejectionReason.allCases.contains { bytes.starts(with: $0.marker.utf8) }
    }
}

extension SSHCommandResult {
    fileprivate var refusal: ScriptFencingToken.RejectionReason? {
        let errorText = standardError.text
        return ScriptFencingToken.RejectionReason.allCases.first { refusal in
            let expected = "\(refusal.marker)\n"
            return exit == .status(refusal.exitCode) && errorText == expected
        }
    }
}

extension StepReport {
    fileprivate init(_ work: NodeStepContext, attempts: Int, output: String, failure: String?) {
        self.init(
            name: work.step.name,
            outcome: failure == nil ? .done : .failed,
            attempts: attempts,
            output: output,
            failure: failure
        )
    }
}
