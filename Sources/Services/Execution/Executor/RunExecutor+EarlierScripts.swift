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
    private static let scriptPollInterval: Duration = .seconds(2)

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

    /// Waits until the task's script has ended.
    ///
    /// - Returns: a halt, if a user stops the wait or the script outlasts its timeout.
    func awaitEarlierScript(of task: BetweenWavesTask) async throws -> [RunEvent] {
        defer { stepWaits[task.name] = nil }
        let start = time.now
        while let job = job(for: task) {
            let step = stateMachine.recorded.progress(of: task).stepsDone
            let script = try await earlierScript(of: job, step: step, terminate: !shouldRunSteps(on: task.name))
            guard let reason = script.text else { break }
            // A machine that does not answer must not keep a user from giving its task up.
            if case .unknown = script {
                report(.notice("\(task.title): \(reason)"))
                break
            }
            let deadline = start + (job.steps.map(\.timeout).max() ?? .zero) + RemoteScriptRenderer.killDelay
            if stop.count > 0 || time.now > deadline { return [.halted(reason: "\(task.title): \(reason)")] }
            if stepWaits[task.name] == nil { report(.notice("\(task.title): \(reason); Evenkeel waits for its end")) }
            stepWaits[task.name] = WaitDescription(reason, since: start, until: deadline)
            try await time.sleep(until: time.now + Self.scriptPollInterval)
        }
        stateMachine.receive(.scriptEnded(task), at: time.now)
        return []
    }
}
