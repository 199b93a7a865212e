import Config
import Execution
import SSH

/// How a script on a node ended, as far as this side knows.
enum RemoteScriptResult: Equatable {
    case exited(SSHExit, elapsed: Duration)
    /// It had not ended when its time and some more were up.
    case timedOut
    /// Nothing was run, for the node's own reason; where another script still ran there, all waiting was up.
    case refused(ScriptFencingToken.RejectionReason)
    case connectionLost(SSHError)

    /// Why that is a failure, in one line; nil after success.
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
            // `timeout -k` sends its KILL to its whole process group, which it belongs to.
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
        "ran out of time after \(DurationText.format(limit))"
    }
}
