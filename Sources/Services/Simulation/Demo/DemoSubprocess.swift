import Foundation
import Subprocess
import Support
import SystemPackage

/// Runs the demo's child processes. Cancelling the task ends them.
package enum DemoSubprocess {
    /// Runs a program, and throws if it fails.
    static func run(_ name: String, _ arguments: [String]) async throws {
        var options = PlatformOptions()
        // Use a separate process group, so that Ctrl-C reaches only the demo, which then stops its children.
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
            throw DemoError(
                "\(name) failed with status \(result.terminationStatus): check that the program is installed correctly"
            )
        }
    }

    /// Runs a program with its output on the terminal, and returns true if it exits with 0. Its temporary files go to
    /// `folder`, which is empty again afterwards.
    package static func runInTerminal(_ program: String, _ arguments: [String], in folder: String) async throws -> Bool
    {
        var options = PlatformOptions()
        // Shut the program down gracefully, so that it can stop its own children.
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

    /// Runs `evenkeel` in `folder`, and returns true if it exits with 0. Its output goes to the file `output`, or else
    /// to the terminal.
    package static func runEvenkeel(_ arguments: [String], in folder: String, output: String?) async throws -> Bool {
        let program = Executable.path(FilePath(RunningProgram.path))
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
