import ClusterModel
package import Config
package import NodeAPI
package import Rollout
import SSH
import Support

/// Runs a playbook step on a node: check, upload, run, reboot, verify, and undo after a failure.
extension SSHNodeShell {
    /// Runs a playbook step on the node; see ``NodeShell``.
    ///
    /// Once the reboot has begun, a retry only waits for the node and runs the `verify` script.
    package func perform(
        _ step: PlaybookStep,
        on node: NodeSSHTarget,
        variables: [String: String],
        rebootTimeout: Duration,
        rebootedFrom: String?,
        stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> PlaybookStepResult {
        var work = PlaybookStepExecution(step: step, node: node, variables: variables, rebootTimeout: rebootTimeout)
        work.fencingToken = stepGuard.fencingToken
        work.reportActivity = stepGuard.onActivity
        work.mayReconnect = stepGuard.mayRetry
        if step.reboot { work.bootID = rebootedFrom }
        let log = options.logFolder.map {
            StepLogFile(in: $0, node: node.node, step: step.name, at: time.now, secrets: options.allSecrets)
        }
        var result = try await checkAndRun(&work, stepGuard, log)
        result.logFile = log?.finish(with: result)
        return result
    }

    private func checkAndRun(
        _ work: inout PlaybookStepExecution,
        _ stepGuard: PlaybookStepPermissionCallbacks,
        _ log: StepLogFile?
    ) async throws -> PlaybookStepResult {
        let step = work.step
        do {
            if work.bootID == nil, try await isDone(work) {
                return PlaybookStepResult(name: step.name, outcome: .alreadyDone)
            }
            let printLine: @Sendable (String) -> Void = { stepGuard.onActivity(.output(line: $0)) }
            let onLine = step.location == .operator ? printLine : nil
            let notices = ScriptOutputNoticeParser(secrets: options.allSecrets, onLine: onLine) {
                stepGuard.onActivity(.notice(step: step.name, text: $0))
            }
            var attempt = 1
            while true {
                let tail = ScriptOutputTail(secrets: options.allSecrets, notices: notices, log: log)
                let failure = try await runAttempt(&work, tail, stepGuard)
                guard let failure else {
                    return PlaybookStepResult(work, attempts: attempt, output: tail.text, failure: nil)
                }
                let isLast = attempt > step.retries ? true : await !stepGuard.mayRetry()
                if isLast { return try await undoAndReport(work, attempt, tail, stepGuard, after: failure) }
                let report = PlaybookStepResult(
                    work,
                    attempts: attempt,
                    output: tail.text,
                    failure: failure.mapText(redacted)
                )
                stepGuard.onActivity(
                    .retry(step: step.name, failedAttempt: attempt, of: step.retries + 1, reason: report.cause)
                )
                let delay = Self.pause(afterAttempt: attempt)
                let fields = ["node": work.node.node, "step": step.name]
                DebugLog.retry("step", attempt: attempt, delay: delay, reason: "the step failed", fields)
                try await time.sleep(until: time.now + delay)
                attempt += 1
            }
        } catch let error as UnansweredCheckError {
            return PlaybookStepResult(work, attempts: 1, output: error.output, failure: "check: \(error.message)")
        } catch let error as PlaybookScriptError {
            return PlaybookStepResult(work, attempts: 1, output: "", failure: "\(error)")
        }
    }

    /// Runs the playbook's `needed` script. Exit status 0 means "needs maintenance", and 1 means "does not". Any other
    /// status is a failure, so that a broken script never skips a node.
    package func checkNeeded(
        script: String,
        on node: NodeSSHTarget,
        variables: [String: String]
    ) async throws -> PlaybookStepResult {
        try await runNeededScript(script, on: node, variables: variables, takesLock: true)
    }

    /// Runs the script that checks whether the node needs maintenance. For `takesLock`, see
    /// ``PlaybookStepExecution/takesLock``.
    package func runNeededScript(
        _ script: String,
        on node: NodeSSHTarget,
        variables: [String: String],
        takesLock: Bool
    ) async throws -> PlaybookStepResult {
        let step = PlaybookStep(name: "needed", check: script, location: options.mainLocation)
        var work = PlaybookStepExecution(step: step, node: node, variables: variables, rebootTimeout: .zero)
        work.takesLock = takesLock
        let tail = ScriptOutputTail(secrets: options.allSecrets)
        let end = try await executeRepeatable(script, work, tail)
        if case .connectionLost(let error) = end { throw error }
        if case .exited(code: 1, _) = end {
            return PlaybookStepResult(name: step.name, outcome: .alreadyDone, output: tail.text)
        }
        return PlaybookStepResult(work, attempts: 1, output: tail.text, failure: end.failure(limit: step.timeout))
    }

    /// The pause before a retry: 2 s after the first attempt, then doubled each time, up to 30 s.
    static func pause(afterAttempt attempt: Int) -> Duration {
        .seconds(min(1 << min(attempt, 5), 30))
    }

    /// Makes one attempt at a playbook step: uploads its files, runs its script, reboots the node, and verifies the
    /// result.
    ///
    /// - Returns: the reason for a failure. Nil on success.
    private func runAttempt(
        _ work: inout PlaybookStepExecution,
        _ tail: ScriptOutputTail,
        _ stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> LocalizableMessage? {
        if work.bootID == nil, !work.step.uploads.isEmpty {
            try await stepGuard.waitForPermission()
            if let failure = try await upload(work) { return LocalizableMessage(failure) }
        }
        if work.bootID == nil, let script = work.step.run {
            work.reconnectDeadline = time.now + work.step.timeout
            let end = try await execute(script, work, tail, by: stepGuard)
            // Normally the node skips a script that has already succeeded, which helps after a resume. This flag makes
            // a retry run the script again. It would also keep the node from saying that the script has succeeded.
            defer { work.hasRun = true }
            if let failure = end.failure(limit: work.step.timeout) {
                guard end.mayHaveSucceeded else { return failure }
                if let failure = try await failureUnlessDone(work, failure) { return failure }
            }
        }
        if work.step.reboot { work.reconnectDeadline = nil }
        if work.step.reboot, let failure = try await reboot(&work, tail, stepGuard) { return failure }
        if let script = work.step.verify {
            let end = try await executeRepeatable(script, work, tail)
            if let failure = end.failure(limit: work.step.timeout) { return "verify: \(failure)" }
        }
        return nil
    }

    /// Masks secrets in a message. For example, a file path might contain a secret.
    func redacted(_ text: String) -> String {
        let tail = ScriptOutputTail(secrets: options.allSecrets)
        tail.append(Array(text.utf8))
        return tail.text
    }

    /// Runs the step's undo script, if it has one.
    ///
    /// - Returns: the report of the failed step, with the reason and the result of the undo.
    private func undoAndReport(
        _ work: PlaybookStepExecution,
        _ attempts: Int,
        _ tail: ScriptOutputTail,
        _ stepGuard: PlaybookStepPermissionCallbacks,
        after reason: LocalizableMessage
    ) async throws -> PlaybookStepResult {
        var undoFailure: LocalizableMessage?
        if let script = work.step.undo {
            try await stepGuard.willUndo()
            var stepGuard = stepGuard
            stepGuard.fencingToken = stepGuard.fencingToken?.forUndo
            do {
                undoFailure = try await executeRepeatable(script, work, tail, by: stepGuard).failure(
                    limit: work.step.timeout
                )
            } catch let error as SSHError { undoFailure = "\(error)" }
        }
        let isUndone = work.step.undo != nil && undoFailure == nil
        let failure: LocalizableMessage =
            isUndone ? "\(reason); undone" : undoFailure.map { "\(reason); undo: \($0)" } ?? reason
        var report = PlaybookStepResult(work, attempts: attempts, output: tail.text, failure: failure.mapText(redacted))
        if isUndone { report.isUndone = true }
        return report
    }

    // MARK: Scripts

    private func isDone(_ work: PlaybookStepExecution) async throws -> Bool {
        guard let check = work.step.check else { return false }
        let tail = ScriptOutputTail(secrets: options.allSecrets)
        let end = try await executeRepeatable(check, work, tail)
        guard let failure = end.failure(limit: work.step.timeout) else { return true }
        switch end {
        case .connectionLost(let error): throw error
        case .unknown, .timedOut: throw UnansweredCheckError(message: failure, output: tail.text)
        case .exited, .refused: return false
        }
    }

    /// Checks whether a script succeeded, after its answer was lost.
    ///
    /// - Returns: the reason for the failure. Nil on success.
    private func failureUnlessDone(
        _ work: PlaybookStepExecution,
        _ failure: LocalizableMessage
    ) async throws -> LocalizableMessage? {
        do {
            if let ticket = work.fencingToken {
                let query = PlaybookStepPermissionCallbacks(fencingToken: ticket.forStatusQuery)
                let end = try await executeRepeatable("exit 1", work, ScriptOutputTail(secrets: []), by: query)
                if end == .refused(.ended) { return nil }
            }
            guard work.step.check != nil else { return failure }
            return try await isDone(work) ? nil : "\(failure), and its check found the work incomplete"
        } catch let overtaken as SupersededByNewerRunError {
            throw overtaken
        } catch {
            return
                work.step.check == nil
                ? "\(failure); could not query the node: \(error)"
                : "\(failure), and the step's `check` script could not be run: \(error)"
        }
    }

    /// Runs a script, and runs it again if the connection was lost. Use it only for scripts that are safe to repeat.
    ///
    /// Once a step's `run` script has begun, this waits for an unreachable node until the step's deadline.
    func executeRepeatable(
        _ script: String,
        _ work: PlaybookStepExecution,
        _ tail: ScriptOutputTail,
        by stepGuard: PlaybookStepPermissionCallbacks? = nil
    ) async throws -> RemoteScriptResult {
        while let deadline = work.reconnectDeadline, time.now < deadline, await work.mayReconnect() {
            do {
                let end = try await execute(script, work, tail, by: stepGuard)
                guard case .connectionLost(let error) = end else { return end }
                throw error
            } catch let error as SSHError where error.meansNodeIsAway {
                DebugLog.retry("step", delay: Self.reconnectPause, error: error, ["node": work.node.node])
            }
            try await time.sleep(until: min(time.now + Self.reconnectPause, deadline))
        }
        let end = try await execute(script, work, tail, by: stepGuard)
        guard case .connectionLost(let error) = end else { return end }
        DebugLog.retry("step", attempt: 1, error: error, ["node": work.node.node, "step": work.step.name])
        return try await execute(script, work, tail, by: stepGuard)
    }

    /// Runs a script after any other Evenkeel script on the node has ended or timed out. A crash or a lost connection
    /// can leave such a script running.
    ///
    /// - Throws: `SupersededByNewerRunError` if a later run has already worked on the node.
    func execute(
        _ script: String,
        _ work: PlaybookStepExecution,
        _ tail: ScriptOutputTail,
        by stepGuard: PlaybookStepPermissionCallbacks? = nil
    ) async throws -> RemoteScriptResult {
        let deadline = time.now + work.step.timeout + RemoteScriptRenderer.killDelay
        var ticket = stepGuard?.fencingToken ?? work.fencingToken?.forReadOnlyScript
        if work.hasRun { ticket?.skipsIfSucceeded = false }
        while true {
            try await stepGuard?.waitForPermission()
            let run: @Sendable () async throws -> RemoteScriptResult = { [ticket] in
                try await self.executeUnlessBusy(script, work, tail, ticket)
            }
            // Only checks run without a lock. They start for many nodes at once, so their number here is limited.
            let isLocalCheck = work.step.location == .operator && !work.takesLock
            let end = isLocalCheck ? try await operatorCheckSemaphore.withSlot(run) : try await run()
            if end == .refused(.overtaken) { throw SupersededByNewerRunError() }
            guard end == .refused(.busy), time.now < deadline else { return end }
            if await stepGuard?.mayRetry() == false { return end }
            work.reportActivity(.busyMachine)
            let fields = ["node": work.node.node, "step": work.step.name]
            DebugLog.retry("step", delay: Self.busyPause, reason: "another step is still running on the node", fields)
            try await time.sleep(until: min(time.now + Self.busyPause, deadline))
        }
    }

    private static let busyPause: Duration = .seconds(1)
    private static let reconnectPause: Duration = .seconds(2)

    /// Runs the script, unless another Evenkeel script is running on the node. The node stops the script at its
    /// timeout. Evenkeel also applies its own, slightly longer timeout.
    private func executeUnlessBusy(
        _ script: String,
        _ work: PlaybookStepExecution,
        _ tail: ScriptOutputTail,
        _ ticket: ScriptFencingToken?
    ) async throws -> RemoteScriptResult {
        let (limit, isLocal) = (work.step.timeout, work.step.location == .operator)
        let text = try RemoteScriptRenderer.render(
            script,
            environment: isLocal ? options.operatorComputer.variables.merging(work.variables) { $1 } : work.variables,
            timeout: limit,
            lock: work.takesLock ? lock(for: work.step, on: work.node) : nil,
            fencingToken: ticket
        )
        let connection = isLocal ? nil : try await connection(to: work.node)
        let (elapsed, timeout) = (Self.stopwatch(options.clock), limit + Self.timeoutMargin)
        work.reportActivity(.script(limit: limit) { tail.text })
        defer {
            tail.endScript()
            work.reportActivity(.scriptEnded)
        }
        let onOutput: @Sendable ([UInt8]) -> Void = { bytes in
            tail.append(.standardOutput(bytes))
            work.reportActivity(.printed)
        }
        do {
            let answer: ScriptAnswer?
            if let connection {
                let shell = RemoteScriptRenderer.shellCommand(
                    options.sudoMode(for: work.step, user: work.node.ssh.user)
                )
                answer = try await connection.run(
                    text,
                    in: shell,
                    purpose: "step \(work.step.name)",
                    timeout: timeout,
                    onOutput: onOutput
                )
            } else {
                answer = try await options.operatorComputer.run(text, timeout: timeout, onOutput: onOutput)
            }
            guard let answer else { return .timedOut }
            // What the login has printed matters only if the script has not answered.
            if answer.exitCode == nil { tail.append(.standardError(Array((answer.banner + answer.errors).utf8))) }
            return RemoteScriptResult(answer, elapsed: elapsed())
        } catch SSHError.commandTimedOut {
            await closeConnection(work.node)
            return .timedOut
        } catch let error as SSHError where error.meansLostConnection {
            await closeConnection(work.node)
            return .connectionLost(error)
        }
    }

    func lock(for step: PlaybookStep, on node: NodeSSHTarget) -> OneScriptPerNodeLock {
        step.location == .operator
            ? options.operatorComputer.lock(for: node.node) : OneScriptPerNodeLock(node: node.node)
    }

    /// How much longer than a script's timeout Evenkeel waits for its end.
    static let timeoutMargin = RemoteScriptRenderer.killDelay + .seconds(5)

    private static func stopwatch(_ clock: some Clock<Duration>) -> () -> Duration {
        let start = clock.now
        return { start.duration(to: clock.now) }
    }
}

/// A step's `check` has said neither yes nor no, so the step must not run.
private struct UnansweredCheckError: Error, CustomStringConvertible {
    let message: LocalizableMessage
    var description: String { "\(message)" }
    let output: String
}

/// The inputs and the state of one playbook step on one node.
struct PlaybookStepExecution {
    var step: PlaybookStep
    var node: NodeSSHTarget
    var variables: [String: String]
    var rebootTimeout: Duration
    /// The boot ID from before the step's reboot. Nil until the reboot has begun.
    var bootID: String?
    /// Sent with each script, so that the node can reject it after another process has taken over the run.
    var fencingToken: ScriptFencingToken?
    /// True to take the lock that allows only one Evenkeel script on the node. False for `evenkeel plan`, which must
    /// leave no lock file and never delay a run.
    var takesLock = true
    /// True once this process has executed the step's `run` script.
    var hasRun = false
    /// The deadline of the step's `run` script. Nil before that script, and from the reboot on, which has its own timeout.
    var reconnectDeadline: Instant?
    /// False if the run no longer waits for this node, for example after a skip.
    var mayReconnect: @Sendable () async -> Bool = { false }
    /// Called when the step starts a script, starts a reboot, or begins to wait for something.
    var reportActivity: @Sendable (PlaybookStepProgress) -> Void = { _ in }
    /// Called with the local path and the progress of each upload.
    var progress: (@Sendable (String, SSHUploadProgress) -> Void)?
}

extension PlaybookStepResult {
    fileprivate init(_ work: PlaybookStepExecution, attempts: Int, output: String, failure: LocalizableMessage?) {
        self.init(
            name: work.step.name,
            outcome: failure == nil ? .done : .failed,
            attempts: attempts,
            output: output,
            failure: failure
        )
    }
}
