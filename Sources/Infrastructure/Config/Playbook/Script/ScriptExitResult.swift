/// How a script ended.
package enum ScriptExitResult: Hashable, Sendable {
    case succeeded
    case failed(code: Int32)
    case timedOut

    /// Determines from an exit code how the script ended.
    ///
    /// The `timeout` command exits with 124 (coreutils), 143 (BusyBox) or 137 (after SIGKILL). A script can use these
    /// codes too, so they mean a timeout only if `elapsed` has reached `timeout`.
    package init(exitCode: Int32, elapsed: Duration, timeout: Duration) {
        switch exitCode {
        case 0: self = .succeeded
        case 124, 137, 143: self = elapsed >= timeout ? .timedOut : .failed(code: exitCode)
        default: self = .failed(code: exitCode)
        }
    }
}
