import Foundation
import Subprocess
import SystemPackage

/// Programs that the demo runs; cancelling the task ends them.
package enum DemoSubprocess {
    /// Runs a program and insists on its success.
    static func run(_ name: String, _ arguments: [String]) async throws {
        var options = PlatformOptions()
        // Ctrl-C is for the demo, which then ends what it has started.
        options.processGroupID = 0
        let executable: Executable = name.contains("/") ? .path(FilePath(name)) : .name(name)
        let result = try await Subprocess.run(
            executable,
            arguments: Arguments(arguments),
            platformOptions: options,
            output: .discarded,
            error: .discarded
        )
        guard result.terminationStatus.isSuccess else {
            throw DemoError("\(name) ended with \(result.terminationStatus): is its package installed?")
        }
    }

    /// Where this very program lies.
    package static var executablePath: String { Bundle.main.executablePath ?? CommandLine.arguments[0] }

    /// Runs a program whose output goes to the terminal.
    ///
    /// - Parameter folder: where it may write; it is empty again afterwards.
    /// - Returns: whether it exited with 0.
    package static func runInTerminal(_ program: String, _ arguments: [String], in folder: String) async throws -> Bool
    {
        var options = PlatformOptions()
        // What it has started ends with it.
        options.teardownSequence = [.gracefulShutDown(allowedDurationToNextStep: .seconds(10))]
        let result = try await Subprocess.run(
            .path(FilePath(program)),
            arguments: Arguments(arguments),
            environment: .inherit.updating(["TMPDIR": folder, "EVENKEEL_LAB_DOWNTIME": "5"]),
            platformOptions: options,
            output: .currentStandardOutput,
            error: .currentStandardError
        )
        return result.terminationStatus.isSuccess
    }

    /// Runs this very program, as somebody would who stands in `folder`.
    ///
    /// - Parameter output: the file that takes its results; nil shows them.
    /// - Returns: whether it exited with 0.
    package static func evenkeel(_ arguments: [String], in folder: String, output: String?) async throws -> Bool {
        let program = Executable.path(FilePath(executablePath))
        let environment = Environment.inherit.updating([
            "KUBECONFIG": "\(folder)/kubeconfig", "XDG_STATE_HOME": "\(folder)/state",
        ])
        guard let output else {
            let result = try await Subprocess.run(
                program,
                arguments: Arguments(arguments),
                environment: environment,
                workingDirectory: FilePath(folder),
                output: .currentStandardOutput,
                error: .currentStandardError
            )
            return result.terminationStatus.isSuccess
        }
        let file = try FileDescriptor.open(
            FilePath(output),
            .writeOnly,
            options: [.create, .truncate],
            permissions: .ownerReadWrite
        )
        let result = try await Subprocess.run(
            program,
            arguments: Arguments(arguments),
            environment: environment,
            workingDirectory: FilePath(folder),
            output: .fileDescriptor(file, closeAfterSpawningProcess: true),
            error: .currentStandardError
        )
        return result.terminationStatus.isSuccess
    }
}
