import ClusterModel
import Config
import NodeAPI
import SSH

/// How a script on a node ended, as far as Evenkeel knows.
enum RemoteScriptResult: Equatable {
    case exited(code: Int, elapsed: Duration)
    /// The session has ended without the script's exit code. For example, sudo has refused, or a gateway runs nothing.
    case unknown(session: SSHExitStatus?, hasBegun: Bool)
    /// The script had not ended when Evenkeel stopped waiting. Evenkeel waits a little longer than the script's
    /// timeout.
    case timedOut
    /// The node did not run the script. For example, the reason `.busy` means that another script was running on the
    /// node, and did not end in time.
    case refused(ScriptFencingToken.RejectionReason)
    case connectionLost(SSHError)

    init(_ answer: ScriptAnswer, elapsed: Duration) {
        self =
            answer.rejection.map { .refused($0) } ?? answer.exitCode.map { .exited(code: $0, elapsed: elapsed) }
            ?? .unknown(session: answer.sessionExit, hasBegun: answer.hasBegun)
    }

    /// True if the answer got lost, although the script might have succeeded.
    var mayHaveSucceeded: Bool {
        switch self {
        case .connectionLost: true
        case .unknown(let session, let hasBegun): hasBegun || session == .status(0)
        case .exited, .timedOut, .refused: false
        }
    }

    /// The reason for the failure, in one line. Nil on success.
    func failure(limit: Duration) -> LocalizableMessage? {
        switch self {
        case .exited(let status, let elapsed):
            let code = Int32(truncatingIfNeeded: status)
            switch ScriptExitResult(exitCode: code, elapsed: elapsed, timeout: limit) {
            case .succeeded: return nil
            case .failed(let code): return "exit status \(code)"
            case .timedOut: return Self.timeoutMessage(limit)
            }
        case .unknown(.status(let status), hasBegun: false) where status != 0: return "exit status \(status)"
        case .unknown(.signal(let name), _): return "killed by signal \(name)"
        case .unknown: return ScriptAnswer.unknownResultText
        case .timedOut: return Self.timeoutMessage(limit)
        case .refused(.ended): return nil
        case .refused(.overtaken): return "\(SupersededByNewerRunError())"
        case .refused(.busy):
            return
                "another Evenkeel script is still running on the node and must finish or be stopped first"
        case .connectionLost: return "connection lost; the script may have run, or may still be running"
        }
    }

    private static func timeoutMessage(_ limit: Duration) -> LocalizableMessage {
        "timed out after \(DurationSyntax.format(limit))"
    }
}
