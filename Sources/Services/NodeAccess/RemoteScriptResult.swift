import Config
import Execution
import SSH

/// How a script on a node ended, as far as Evenkeel knows.
enum RemoteScriptResult: Equatable {
    case exited(SSHExitStatus, elapsed: Duration)
    /// The script had not ended when Evenkeel stopped waiting. Evenkeel waits a little longer than the script's
    /// timeout.
    case timedOut
    /// The node did not run the script. The reason `.busy` means that another script was still running on the node when
    /// Evenkeel stopped waiting for it.
    case refused(ScriptFencingToken.RejectionReason)
    case connectionLost(SSHError)

    /// The reason for the failure, in one line. Nil on success.
    func failure(limit: Duration) -> String? {
        switch self {
        case .exited(.status(let status), let elapsed):
            let code = Int32(truncatingIfNeeded: status)
            switch ScriptExitResult(exitCode: code, elapsed: elapsed, timeout: limit) {
            case .succeeded: return nil
            case .failed(let code): return "exit status \(code)"
            case .timedOut: return Self.timeoutMessage(limit)
            }
        case .exited(.signal(let name), let elapsed):
            // Treat these signals as a timeout if the time limit has passed. At the timeout, `timeout -k` sends KILL to
            // its whole process group, including itself. The result is then a signal, not the usual exit status of
            // `timeout`.
            let isTimeout = ["TERM", "KILL"].contains(name) && elapsed >= limit
            return isTimeout ? Self.timeoutMessage(limit) : "killed by signal \(name)"
        case .timedOut: return Self.timeoutMessage(limit)
        case .refused(.ended): return nil
        case .refused(.overtaken): return "\(StepSupersededError())"
        case .refused(.busy):
            return
                "another script that Evenkeel started still runs on the node: let it end, or end it there, then resume"
        case .connectionLost: return "the connection was lost; the script may have run, or may still run"
        }
    }

    private static func timeoutMessage(_ limit: Duration) -> String {
        "ran out of time after \(DurationSyntax.format(limit))"
    }
}
