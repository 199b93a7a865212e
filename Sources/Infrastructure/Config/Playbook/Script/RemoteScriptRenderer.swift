/// Builds the shell text that runs one playbook script on a node. The text is sent to the standard input of `sh -s`.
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
        /// The script runs with sudo. The password is sent on standard input, never as an argument.
        case sudoWithPassword(String)
    }

    /// Returns the command that starts a shell on the node, with or without sudo. That shell executes the text from
    /// `render`. The result also has a `preamble`, which must be sent on standard input before that text.
    ///
    /// The text sets its own variables, so sudo need not preserve the environment.
    ///
    /// With a sudo password, the preamble is the password line and a marker line. If sudo does not ask for the
    /// password, the shell would read the password as a command. To prevent that, the command discards all input up to
    /// the marker line.
    package static func invocation(_ become: SudoMode) -> (command: String, preamble: String) {
        switch become {
        case .no: ("sh -s", "")
        case .sudo: ("sudo -n sh -s", "")
        case .sudoWithPassword(let password):
            (
                "sudo -S -p '' sh -c 'while IFS= read -r line; do"
                    + " if [ \"$line\" = \"\(scriptStartMarker)\" ]; then unset line; exec sh -s; fi; done; exit 1'",
                "\(password)\n\(scriptStartMarker)\n"
            )
        }
    }

    private static let scriptStartMarker = "# the script begins"

    /// Returns the shell text that runs one script on a node. Send the text to the standard input of `sh -s`.
    ///
    /// Values are single-quoted and reach the script as environment variables, never as code or process arguments. The
    /// script runs with its ``ScriptInterpreter`` and empty standard input.
    ///
    /// The text is one compound command. So if a lost connection truncates the text, nothing runs. The script's stdout
    /// and stderr go to a relay process that keeps reading after a disconnect. So the script does not die of SIGPIPE.
    ///
    /// - Parameters:
    ///   - timeout: Enforced on the node if it has a `timeout` command. Otherwise only the caller's timeout applies.
    ///   - lock: Held while the script runs. If another script holds the lock, nothing runs.
    ///   - ticket: The fencing token. With it, the node rejects the script if another Evenkeel process has taken over
    ///     the run. The node checks the token after it takes the lock. Nil outside a run.
    ///   - isYesNoScript: If true, exit code 1 means "no" and is reported as ``answerNoExitCode``.
    package static func render(
        _ script: String,
        environment: [String: String],
        timeout: Duration,
        lock: NodeScriptLock? = nil,
        ticket: ScriptFencingToken? = nil,
        isYesNoScript: Bool = false
    ) throws(PlaybookScriptError) -> String {
        var lines = ["{"]
        for (name, value) in environment.sorted(by: { $0.key < $1.key }) {
            guard ScriptEnvironmentVariables.isIdentifier(name) else { throw .badName(name) }
            guard value.utf8.count <= maxTextBytes else { throw .tooLong("variable \(name)", bytes: value.utf8.count) }
            guard !value.utf8.contains(0) else { throw .containsNUL("variable \(name)") }
            lines.append("export \(name)=\(quoted(value))")
        }
        guard script.utf8.count <= maxTextBytes else { throw .tooLong("script", bytes: script.utf8.count) }
        guard !script.utf8.contains(0) else { throw .containsNUL("script") }
        let interpreter = ScriptInterpreter(of: script)
        let loading = interpreter.isShell ? loadFunctions(in: environment) : ""
        lines.append("set -- \(interpreter.command(running: loading + script))")
        if isYesNoScript { lines.append(mapAnswerExitCode) }
        return (lines + timeoutLines(timeout) + launchLines(lock, ticket)).joined(separator: "\n") + "\n"
    }

    /// Some scripts answer a question by their exit code: 0 for yes, 1 for no. Evenkeel reports the answer "no" with
    /// this code instead of 1, because sudo also exits with 1 when it refuses a command.
    package static let answerNoExitCode = 81

    /// Shell code for scripts that answer "no" with exit code 1. It changes exit code 1 to ``answerNoExitCode``. A
    /// script could also exit with ``answerNoExitCode`` itself. That exit code is changed to 2, so that it means a
    /// failure and not "no".
    private static let mapAnswerExitCode =
        #"set -- sh -c '"$@"; code=$?; case $code in 1) exit \#(answerNoExitCode) ;; \#(answerNoExitCode)) exit 2 ;; esac; exit $code' sh "$@""#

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

    /// Shell lines that run the command in `$@` while holding the node's script lock, and exit with the command's exit
    /// code. The command inherits neither the lock's file descriptor nor the pipe that carries the exit code. Otherwise
    /// a background process that the script starts would keep the lock and the pipe open.
    private static func launchLines(_ lock: NodeScriptLock?, _ ticket: ScriptFencingToken?) -> [String] {
        let streams = "</dev/null 2>&1 3>&- 4>&- 9>&-"
        let guarded =
            lock == nil
            ? ["\"$@\" \(streams)", "echo $? >&3"]
            : NodeScriptLock.acquireLines + ticketCheckLines(ticket) + rejectionLines + [
                "\(NodeScriptLock.runRecordingPID) \(streams)", "_evenkeel_code=$?",
            ]
                + (ticket?.recordExitLines ?? []) + [
                    NodeScriptLock.releaseLine, "echo $_evenkeel_code >&3", "fi",
                ]
        let relay = "{ cat >&4; cat >/dev/null; } 3>&- 2>/dev/null"
        return (lock?.findFileLines ?? []) + ["exec 4>&1", "_evenkeel_end=$( { {"] + guarded
            + ["} | \(relay); } 3>&1 )", "exit \"${_evenkeel_end:-137}\"", "}"]
    }

    /// Returns shell text for `sh -s` that looks for a running Evenkeel script on the node. A running script holds
    /// `lock`.
    ///
    /// If there is such a script, the shell text prints its process ID, if known, and exits with 0. Otherwise it exits
    /// with ``noScriptExitCode``.
    ///
    /// - Parameter terminate: if true, the script and its child processes get SIGTERM. If the node has the `timeout`
    ///   command, SIGKILL follows after ``killDelay``.
    package static func findRunningScript(under lock: NodeScriptLock, terminate: Bool) -> String {
        (["{"] + lock.findFileLines + NodeScriptLock.acquireLines
            + NodeScriptLock.reportHolderLines(terminate: terminate) + ["exit \(noScriptExitCode)", "}"])
            .joined(separator: "\n") + "\n"
    }

    /// The exit code for "no script is running". Neither a shell nor sudo uses this code.
    package static let noScriptExitCode = 78

    /// Shell lines that check the script's fencing token on the node. If another Evenkeel process has taken over the
    /// run, the node rejects the scripts of the old process. The check happens only if the script got the node's script
    /// lock.
    private static func ticketCheckLines(_ ticket: ScriptFencingToken?) -> [String] {
        guard let ticket else { return [] }
        return [#"if [ -z "$_evenkeel_refusal" ] && [ -n "$_evenkeel_lock" ]; then"#] + ticket.checkLines + ["fi"]
    }

    /// Shell lines that print the reason if the node rejects the script, for example because another script is running.
    /// The last line opens an `if` block, which runs only if the script was not rejected. The caller must close that
    /// block.
    private static let rejectionLines =
        [#"[ -z "$_evenkeel_refusal" ] || { \#(NodeScriptLock.releaseLine); }"#, "case $_evenkeel_refusal in"]
        + ScriptFencingToken.RejectionReason.allCases.map { rejection in
            "\(rejection)) printf '%s\\n' '\(rejection.marker)' >&2; echo \(rejection.exitCode) >&3 ;;"
        } + ["esac", #"if [ -z "$_evenkeel_refusal" ]; then"#]

    /// Quotes a text as one literal shell word.
    package static func quoted(_ text: String) -> String {
        "'" + text.split(separator: "'", omittingEmptySubsequences: false).joined(separator: #"'\''"#) + "'"
    }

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
        case .badName(let name): "\(name) is no name for an environment variable: use letters, digits and underscores"
        case .containsNUL(let what): "the \(what) contains a NUL character: take it out, a shell cannot hold one"
        case .tooLong(let what, let bytes):
            "the \(what) has \(bytes) bytes, more than \(RemoteScriptRenderer.maxTextBytes): put the bulk in a file on the node"
        }
    }
}
