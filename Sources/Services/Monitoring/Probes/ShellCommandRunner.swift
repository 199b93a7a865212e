import ClusterModel
package import Foundation
import Subprocess
import Support
import SystemPackage

/// Runs a shell command on the computer on which Evenkeel runs.
package enum ShellCommandRunner {
    struct Failure {
        var text: String
        /// Nil after a signal or a timeout.
        var exitCode: Int?
    }

    /// The exit codes of a shell for a program that is not executable, and for one that it does not find (POSIX).
    static let notStartedCodes: Set = [126, 127]

    private static let maxOutputBytes = 1 << 20

    /// Pipes the input to the user's script. The script might exit without reading it. Then this wrapper shell gets the
    /// SIGPIPE instead of Evenkeel.
    private static let pipeWrapper = #"printf '%s\n' "$EVENKEEL_INPUT" 2>/dev/null | /bin/sh -c "$EVENKEEL_SCRIPT""#

    /// Starts the command in its own process group, so that a timeout also kills the command's child processes. As a
    /// side effect, Ctrl-C reaches only Evenkeel, and Evenkeel then stops the command.
    private static var ownProcessGroup: PlatformOptions {
        var options = PlatformOptions()
        options.processGroupID = 0
        options.teardownSequence = [
            .send(signal: .kill, toProcessGroup: true, allowedDurationToNextStep: .seconds(1))
        ]
        return options
    }

    /// Runs a shell command and returns its standard output.
    ///
    /// - Throws: `UserError`, with the last line of standard error, if the exit status is not 0.
    package static func output(of script: String) async throws -> Data {
        let start = ContinuousClock.now
        let result = try await Subprocess.run(
            .path("/bin/sh"),
            arguments: ["-c", script],
            input: .none,
            output: .string(limit: maxOutputBytes),
            error: .string(limit: maxOutputBytes)
        )
        log(result.terminationStatus, since: start)
        if result.terminationStatus.isSuccess { return Data(result.standardOutput.utf8) }
        let lastLine = result.standardError.split(separator: "\n").last.map(String.init) ?? "no output"
        throw UserError("the command failed with status `\(result.terminationStatus)`: \(lastLine)")
    }

    /// Runs a shell command, and returns a description of its failure.
    ///
    /// - Parameter mayAsk: true if the command may ask for a password on the terminal.
    /// - Returns: nil if the exit status is 0; otherwise the status and the last line of output.
    package static func failure(
        of script: String,
        variables: [String: String],
        input: String = "",
        timeout: Duration = .seconds(60),
        mayAsk: Bool = false
    ) async throws -> String? {
        try await run(script, variables: variables, input: input, timeout: timeout, mayAsk: mayAsk)?.text
    }

    /// - Returns: nil if the exit status is 0.
    static func run(
        _ script: String,
        variables: [String: String] = [:],
        input: String = "",
        timeout: Duration,
        mayAsk: Bool = false
    ) async throws -> Failure? {
        var environment = Environment.inherit
        var variables = variables
        if !input.isEmpty {
            variables["EVENKEEL_INPUT"] = input
            variables["EVENKEEL_SCRIPT"] = script
        }
        for (name, value) in variables.sorted(by: { $0.key < $1.key }) {
            environment = environment.updating([.init(stringLiteral: name): value])
        }
        let final = environment
        let start = ContinuousClock.now
        return try await withThrowingTaskGroup(of: Failure?.self) { group in
            group.addTask {
                let result = try await Subprocess.run(
                    .path("/bin/sh"),
                    arguments: ["-c", input.isEmpty ? script : pipeWrapper],
                    environment: final,
                    platformOptions: mayAsk ? PlatformOptions() : ownProcessGroup,
                    input: .none,
                    output: .string(limit: maxOutputBytes),
                    error: .string(limit: maxOutputBytes)
                )
                log(result.terminationStatus, since: start)
                if result.terminationStatus.isSuccess { return nil }
                let lines = (result.standardOutput + result.standardError).split(separator: "\n")
                let lastLine = lines.last.map(String.init) ?? "no output"
                let code: Int? = if case .exited(let code) = result.terminationStatus { Int(code) } else { nil }
                return Failure(
                    text: "the command failed with status `\(result.terminationStatus)`: \(lastLine)",
                    exitCode: code
                )
            }
            group.addTask {
                try await ContinuousClock().sleep(for: timeout)
                return Failure(text: "the command timed out after \(DurationFormatter.text(timeout))")
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }

    private static func log(_ status: TerminationStatus, since start: ContinuousClock.Instant) {
        let exit =
            switch status {
            case .exited(let code): "\(code)"
            case .signaled(let signal): "signal \(signal)"
            }
        DebugLog.record("local", "command", ["exit": exit], duration: start.duration(to: .now))
    }
}
