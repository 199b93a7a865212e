import ClusterModel
import Config
import Planning
import Rollout
import Support

/// Whether a script that an earlier process has started is still running.
enum EarlierScript: Sendable {
    case ended
    case running(RunningScriptProcess)
    case unknown

    var text: LocalizableMessage? {
        switch self {
        case .ended: nil
        case .running(let script): "its script still runs there (\(script.text))"
        case .unknown: "it is not known whether its script still runs"
        }
    }
}

/// Finds the scripts of nodes and tasks that have outlived their process.
extension RunExecutor {
    func earlierScript(of job: NodePlaybookSteps, step index: Int, terminate: Bool) async throws -> EarlierScript {
        guard let step = job.steps.dropFirst(index).first ?? job.steps.last else { return .ended }
        return try await scriptState(like: step, on: job.target, terminate: terminate)
    }

    func scriptState(like step: PlaybookStep, on target: NodeSSHTarget, terminate: Bool) async throws -> EarlierScript {
        let answer = try await time.withTimeout(Self.endScriptTimeout) { [shell] () -> EarlierScript in
            await tryOrLog {
                try await shell.runningScript(like: step, on: target, terminate: terminate).map { .running($0) }
                    ?? .ended
            } ?? .unknown
        }
        return answer ?? .unknown
    }

    /// Checks that the task's script has ended.
    ///
    /// - Returns: a halt, if a user has stopped the wait.
    func checkEarlierScript(of task: BetweenWavesTask) async throws -> [RunEvent] {
        var script = EarlierScript.ended
        let (job, step) = (job(for: task), stateMachine.run.recorded.progress(of: task).stepsDone)
        if let job { script = try await earlierScript(of: job, step: step, terminate: !shouldRunSteps(on: task.name)) }
        guard case .running = script, let reason = script.text else {
            // A machine that does not answer must not keep a user from giving its task up.
            if let reason = script.text { report(.notice("\(task.title): \(reason)")) }
            stateMachine.receive(.scriptEnded(task), at: time.now)
            return []
        }
        if stop.count > 0 { return [.halted(reason: "\(task.title): \(reason)")] }
        if stateMachine.run.attempts(of: .awaitScript(task: task)) == nil {
            report(.notice("\(task.title): \(reason); Evenkeel waits for its end"))
        }
        let timeout = (job?.steps.map(\.timeout).max() ?? .zero) + RemoteScriptRenderer.killDelay
        throw FailedAttempt(.pending, reason, timeout: timeout)
    }
}
