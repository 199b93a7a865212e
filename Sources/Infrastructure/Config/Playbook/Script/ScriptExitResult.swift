/// How a script ended.
package enum ScriptExitResult: Hashable, Sendable {
    case succeeded
    case failed(code: Int32)
    case timedOut

    /// Determines from an exit code how the script ended.
    ///
    /// After a timeout, the `timeout` command of coreutils exits with 124, or with 137 after SIGKILL. The `timeout`
    /// command of BusyBox passes on the script's status, 143 or 137. A script can also exit with these codes itself. So
    /// they mean a timeout only if `elapsed` has reached `timeout`.
    ///
    /// - Parameter elapsed: The time from sending the script until its exit was known.
    package init(exitCode: Int32, elapsed: Duration, timeout: Duration) {
        switch exitCode {
        case 0: self = .succeeded
        case 124, 137, 143: self = elapsed >= timeout ? .timedOut : .failed(code: exitCode)
        default: self = .failed(code: exitCode)
        }
    }
}
