import Config
import SSH
import Subprocess
import Support
import SystemPackage

/// Runs the playbook scripts that have `on: operator`, on the computer on which Evenkeel runs.
package struct LocalPlaybookScriptRunner: Sendable {
    /// The working folder of the scripts.
    package var folder = "."
    /// Identifies the cluster in the names of lock files, because two clusters might have nodes of the same name.
    package var cluster = ""
    /// The folders for the lock files. The first writable one is used.
    package var lockFolders: [String] = []
    /// Environment variables such as `KUBECONFIG`. They make kubectl and Helm use the run's cluster.
    package var variables: [String: String] = [:]

    private static let maxErrorBytes = 1 << 20

    package init() {}

    /// The lock that allows only one script for this node at a time.
    func lock(for node: String) -> OneScriptPerNodeLock {
        OneScriptPerNodeLock(node: "operator-\(cluster)-\(node)", folders: lockFolders)
    }

    /// Runs shell text from ``RemoteScriptRenderer``.
    ///
    /// The shell gets a session of its own. So neither Ctrl-C nor the end of Evenkeel stops an installer halfway.
    ///
    /// - Returns: nil if the shell has not ended after `timeout`.
    func run(
        _ text: String,
        timeout: Duration,
        onOutput: (@Sendable ([UInt8]) -> Void)? = nil
    ) async throws -> ScriptAnswer? {
        let reader = ScriptAnswerReader(onOutput: onOutput)
        return try await withThrowingTaskGroup(of: ScriptAnswer?.self) { group in
            group.addTask { try await reader.answer { try await runShell(text, reader) } }
            group.addTask {
                try await ContinuousClock().sleep(for: timeout)
                return nil
            }
            defer { group.cancelAll() }
            let result = try await group.next() ?? nil
            try Task.checkCancellation()
            return result
        }
    }

    private func runShell(_ text: String, _ reader: ScriptAnswerReader) async throws -> SSHExitStatus {
        var options = PlatformOptions()
        options.createSession = true
        let start = ContinuousClock.now
        let result = try await Subprocess.run(
            .path("/bin/sh"),
            arguments: ["-s"],
            workingDirectory: FilePath(folder),
            platformOptions: options,
            input: .string(reader.mark.enclosing(text)),
            output: .sequence,
            error: .string(limit: Self.maxErrorBytes)
        ) { execution in
            for try await buffer in execution.standardOutput {
                reader.append(.standardOutput(buffer.withUnsafeBytes { Array($0) }))
            }
        }
        let exit: SSHExitStatus =
            switch result.terminationStatus {
            case .exited(let code): .status(Int(code))
            case .signaled(let signal): .signal("\(signal)")
            }
        DebugLog.record("local", "step", ["exit": "\(exit)"], duration: start.duration(to: .now))
        reader.append(.standardError(Array(result.standardError.utf8)))
        return exit
    }
}
