import Foundation
import Subprocess
import SystemPackage
import Testing

/// Runs the built `evenkeel` program as a separate process, and captures its output and exit code.
struct EvenkeelProcess: Sendable {
    enum ProcessExitStatus: Hashable, Sendable {
        case exited(Int32)
        case signaled(Int32)

        init(_ status: TerminationStatus) {
            switch status {
            case .exited(let code): self = .exited(code)
            case .signaled(let signal): self = .signaled(signal)
            }
        }
    }

    struct CommandOutput: Sendable {
        var command: String
        var status: ProcessExitStatus
        var output: String
        var errors: String

        var errorLines: [Substring] { errors.split(separator: "\n") }
    }

    /// The working folder. The program cannot reach the real user's settings and state.
    var folder: String
    /// Environment variables that are added to the defaults or override them.
    var variables: [Environment.Key: String] = [:]
    /// The path of a program to run instead of the built one.
    var program: String?
    /// Options that are appended to every command.
    var options: [String] = []

    func run(_ arguments: [String], input: String = "") async throws -> CommandOutput {
        let result = try await Subprocess.run(
            try executable,
            arguments: Arguments(arguments + options),
            environment: environment,
            workingDirectory: FilePath(folder),
            input: .string(input),
            output: .string(limit: 1 << 22),
            error: .string(limit: 1 << 22)
        )
        let (command, status) = (arguments.joined(separator: " "), ProcessExitStatus(result.terminationStatus))
        return CommandOutput(
            command: command,
            status: status,
            output: result.standardOutput,
            errors: result.standardError
        )
    }

    /// Runs the program and passes each line of standard error to `kill`. Sends the signal when `kill` returns true.
    func run(
        _ arguments: [String],
        with signal: Signal = .kill,
        killing kill: (String) async throws -> Bool
    ) async throws -> CommandOutput {
        let result = try await Subprocess.run(
            try executable,
            arguments: Arguments(arguments + options),
            environment: environment,
            workingDirectory: FilePath(folder),
            input: .none,
            output: .string(limit: 1 << 22),
            error: .sequence
        ) { execution in
            var lines = ""
            var isKilled = false
            for try await line in execution.standardError.strings() {
                lines += line + "\n"
                if isKilled { continue }
                guard try await kill(line) else { continue }
                isKilled = true
                try execution.send(signal: signal)
            }
            return lines
        }
        let (command, status) = (arguments.joined(separator: " "), ProcessExitStatus(result.terminationStatus))
        return CommandOutput(
            command: command,
            status: status,
            output: result.standardOutput,
            errors: result.closureResult
        )
    }

    /// Runs a shell script in which `$0` is the built program.
    func shell(_ script: String) async throws -> CommandOutput {
        try await EvenkeelProcess(folder: folder, variables: variables, program: "/bin/sh").run([
            "-c", script, try Self.path,
        ])
    }

    private var executable: Executable { get throws { .path(FilePath(try program ?? Self.path)) } }

    /// The path of the built program.
    static var path: String {
        get throws {
            let tests = URL(fileURLWithPath: "/proc/self/exe").resolvingSymlinksInPath()
            let path = tests.deletingLastPathComponent().appendingPathComponent("evenkeel").path
            try #require(FileManager.default.isExecutableFile(atPath: path), "there is no \(path)")
            return path
        }
    }

    private var environment: Environment {
        let usual: [Environment.Key: String] = [
            "HOME": "\(folder)/home", "KUBECONFIG": "/nonexistent/kubeconfig", "XDG_STATE_HOME": "\(folder)/state",
            "NO_COLOR": "1", "PATH": "/usr/bin:/bin", "TMPDIR": NSTemporaryDirectory(), "USER": "ops",
        ]
        return .custom(usual.merging(variables) { $1 })
    }
}
