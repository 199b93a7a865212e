import ClusterModel

/// Builds the shell text that runs one playbook script on a node. A ``ScriptMark`` encloses the text when it is sent.
package enum RemoteScriptRenderer {
    /// The maximum size of a script or a variable. Linux refuses an argument or variable of 128 KiB or more
    /// (`MAX_ARG_STRLEN`). The limit here is lower, to leave a margin and room for the variable's name.
    package static let maxTextBytes = 96 * 1024

    /// The time between SIGTERM and SIGKILL for a script that has timed out.
    package static let killDelay: Duration = .seconds(10)

    /// How a script becomes root.
    package enum SudoMode: Hashable, Sendable {
        /// The script runs as the login user.
        case no
        /// The script runs with sudo, which must not ask for a password.
        case sudo
        /// The script runs with sudo if that needs no password, and otherwise as the login user.
        case sudoIfAllowed
        /// The script runs with sudo. The password is sent on standard input, never as an argument.
        case sudoWithPassword(String)
    }

    /// Returns the command that starts a shell on the node, with or without sudo. Send the `preamble` to its standard
    /// input, then the script. Each command is one line that every login shell understands, tcsh too.
    ///
    /// The preamble holds the sudo password, if any, and a marker line. The command discards all input up to the
    /// marker, so that an unused password is never run as a command.
    package static func shellCommand(_ become: SudoMode) -> (command: String, preamble: String) {
        switch become {
        case .no: ("sh -s", "")
        case .sudo: ("sudo -n sh -s", "")
        case .sudoIfAllowed:
            (
                #"sh -c '[ "$(id -u)" -ne 0 ] && sudo -n true </dev/null 2>/dev/null && exec sudo -n sh -s; exec sh -s'"#,
                ""
            )
        case .sudoWithPassword(let password):
            (
                "sudo -S -p '' sh -c 'while IFS= read -r line; do"
                    + " if [ \"$line\" = \"\(scriptStartMarker)\" ]; then unset line; exec sh -s; fi; done; exit 1'",
                "\(password)\n\(scriptStartMarker)\n"
            )
        }
    }

    private static let scriptStartMarker = "# the script begins"

    /// Returns the shell text that runs one script on a node. Send it to the standard input of `sh -s`.
    ///
    /// Values reach the script only as environment variables. The text is one compound command, so nothing runs if a
    /// lost connection truncates it. A relay process reads the script's output, so a disconnect causes no SIGPIPE.
    ///
    /// - Parameters:
    ///   - timeout: Enforced on the node only if it has a `timeout` command.
    ///   - lock: If another script holds it, nothing runs.
    ///   - fencingToken: Lets the node reject the script after another Evenkeel process has taken over the run.
    package static func render(
        _ script: String,
        environment: [String: String],
        timeout: Duration,
        lock: OneScriptPerNodeLock? = nil,
        fencingToken: ScriptFencingToken? = nil
    ) throws(PlaybookScriptError) -> String {
        var lines = ["{"]
        for (name, value) in environment.sorted(by: { $0.key < $1.key }) {
            guard ScriptEnvironmentVariables.isIdentifier(name) else { throw .badName(name) }
            guard value.utf8.count <= maxTextBytes else { throw .tooLong("variable \(name)", bytes: value.utf8.count) }
            guard !value.utf8.contains(0) else { throw .containsNUL("variable \(name)") }
            lines.append("export \(name)=\(ShellQuoting.singleQuoted(value))")
        }
        guard script.utf8.count <= maxTextBytes else { throw .tooLong("script", bytes: script.utf8.count) }
        guard !script.utf8.contains(0) else { throw .containsNUL("script") }
        let interpreter = ScriptInterpreter(of: script)
        let loading = interpreter.isShell ? loadFunctions(in: environment) : ""
        lines.append("set -- \(interpreter.command(running: loading + script))")
        return (lines + timeoutLines(timeout) + launchLines(lock, fencingToken)).joined(separator: "\n") + "\n"
    }

    /// Returns the shell commands that load the functions which the playbook includes. The commands are put on the
    /// script's first line, so that the line numbers in error messages stay correct.
    private static func loadFunctions(in environment: [String: String]) -> String {
        let names = environment.keys.filter { $0.hasPrefix(PlaybookShellLibrary.variablePrefix) }.sorted()
        return names.map { "eval \"$\($0)\"; unset \($0); " }.joined()
    }

    /// Shell lines that put `timeout` before the command in `$@`. They first test that `timeout` works, because old
    /// BusyBox versions have other options or no `-k`. They also extend `PATH`, which often lacks the sbin folders.
    private static func timeoutLines(_ timeout: Duration) -> [String] {
        let limit = wholeSeconds(timeout)
        let delay = wholeSeconds(killDelay)
        return [
            "export PATH=\"${PATH:-/usr/bin:/bin}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin\"",
            "if timeout -k \(delay) 9 true </dev/null >/dev/null 2>&1; then",
            "set -- timeout -k \(delay) \(limit) \"$@\"",
            "elif timeout 9 true </dev/null >/dev/null 2>&1; then",
            "set -- timeout \(limit) \"$@\"",
            "fi",
        ]
    }

    /// Shell lines that run the command in `$@` under the node's script lock. They exit with the command's exit code.
    ///
    /// The file descriptors of the lock and the exit code pipe are closed for the command. Otherwise its background
    /// processes would keep them open.
    private static func launchLines(_ lock: OneScriptPerNodeLock?, _ fencingToken: ScriptFencingToken?) -> [String] {
        let streams = "</dev/null 2>&1 3>&- 4>&- 9>&-"
        let reportExit = ["echo $_evenkeel_code >&3", ScriptMark.command(printing: .exit, "$_evenkeel_code")]
        var guarded = ["\"$@\" \(streams)", "_evenkeel_code=$?"] + reportExit
        if lock != nil {
            guarded = OneScriptPerNodeLock.acquireLines + fencingTokenCheckLines(fencingToken) + rejectionLines
            guarded += ["\(OneScriptPerNodeLock.runRecordingPID) \(streams)", "_evenkeel_code=$?"]
            guarded += fencingToken?.recordExitLines ?? []
            guarded += [OneScriptPerNodeLock.releaseLine] + reportExit + ["fi"]
        }
        let relay = "{ cat >&4; cat >/dev/null; } 3>&- 2>/dev/null"
        return (lock?.findFileLines ?? []) + ["exec 4>&1", "_evenkeel_end=$( { {"] + guarded
            + ["} | \(relay); } 3>&1 )", "exit \"${_evenkeel_end:-137}\"", "}"]
    }

    /// Returns shell text that checks whether an Evenkeel script is running on the node. It prints the script's process
    /// ID, if known, or exits with ``noScriptExitCode`` if none runs.
    ///
    /// - Parameter terminate: if true, the script and its children get SIGTERM. SIGKILL follows after ``killDelay`` if
    ///   the node has `timeout`.
    package static func findRunningScript(under lock: OneScriptPerNodeLock, terminate: Bool) -> String {
        (["{"] + lock.findFileLines + OneScriptPerNodeLock.acquireLines
            + OneScriptPerNodeLock.reportHolderLines(terminate: terminate) + ["exit \(noScriptExitCode)", "}"])
            .joined(separator: "\n") + "\n"
    }

    /// The exit code for "no script is running". Neither a shell nor sudo uses this code.
    package static let noScriptExitCode = 78

    /// Shell lines that reject the script if another Evenkeel process has taken over the run. They apply only if the
    /// script got the node's lock.
    private static func fencingTokenCheckLines(_ fencingToken: ScriptFencingToken?) -> [String] {
        guard let fencingToken else { return [] }
        return [#"if [ -z "$_evenkeel_refusal" ] && [ -n "$_evenkeel_lock" ]; then"#] + fencingToken.checkLines + ["fi"]
    }

    /// Shell lines that print why the node rejects the script. The last line opens an `if` block for the accepted case.
    /// The caller must add the `fi`.
    private static let rejectionLines =
        [#"[ -z "$_evenkeel_refusal" ] || { \#(OneScriptPerNodeLock.releaseLine); }"#, "case $_evenkeel_refusal in"]
        + ScriptFencingToken.RejectionReason.allCases.map { rejection in
            "\(rejection)) \(ScriptMark.command(printing: .refused, rejection.rawValue)); echo \(rejection.exitCode) >&3 ;;"
        } + ["esac", #"if [ -z "$_evenkeel_refusal" ]; then"#]

    private static func wholeSeconds(_ duration: Duration) -> Int64 {
        let (seconds, fraction) = duration.components
        return max(1, fraction > 0 ? seconds + 1 : seconds)
    }
}

/// A script or one of its variables cannot be passed to a shell.
package enum PlaybookScriptError: Error, Hashable, Sendable, CustomStringConvertible {
    case badName(String)
    /// A script or a variable contains a NUL byte. The associated value is only its name, never its content.
    case containsNUL(String)
    case tooLong(String, bytes: Int)

    package var description: String {
        switch self {
        case .badName(let name):
            "`\(name)` is not a valid environment variable name: use letters, digits and underscores"
        case .containsNUL(let what): "the \(what) contains a NUL character, which a shell cannot handle: remove it"
        case .tooLong(let what, let bytes):
            "the \(what) is \(bytes) bytes, over the \(RemoteScriptRenderer.maxTextBytes)-byte limit: move most of the content to a file on the node"
        }
    }
}
