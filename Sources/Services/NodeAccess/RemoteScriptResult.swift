import Config
import Execution
import SSH

/// How a script on a node ended, as far as Evenkeel knows.
enum RemoteScriptResult: Equatable {
    case exited(SSHExitStatus, elapsed: Duration)
    /// The script had not ended when Evenkeel stopped waiting. Evenkeel waits a little longer than the script's
    /// timeout.
    case timedOut
    /// The node did not run the script. For example, the reason `.busy` means that another script was running on the
    /// node, and did not end in time.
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
            // `timeout -k` kills itself together with the script, so it gives no exit status. A TERM or KILL signal
            // after the time limit therefore means a timeout.
            let isTimeout = ["TERM", "KILL"].contains(name) && elapsed >= limit
            return isTimeout ? Self.timeoutMessage(limit) : "killed by signal \(name)"
        case .timedOut: return Self.timeoutMessage(limit)
        case .refused(.ended): return nil
        case .refused(.overtaken): return "\(SupersededByNewerRunError())"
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
