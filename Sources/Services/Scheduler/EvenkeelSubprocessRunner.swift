import Foundation
import NodeAPI
import Operations
import Subprocess
import Support
import SystemPackage

/// Runs Evenkeel commands as child processes of `maintain` or of the agent.
package struct EvenkeelSubprocessRunner: Sendable {
    /// The output and the error of a command.
    package struct CommandResult: Sendable {
        package var output: String
        /// The last line of the command's standard error. Nil if the command succeeded.
        package var failure: String?

        package init(output: String, failure: String? = nil) {
            self.output = output
            self.failure = failure
        }
    }

    /// The command-line options for reaching the cluster.
    package let clusterOptions: [String]
    package let stateFolder: String
    /// True for `evenkeel agent`. Its playbooks come from signed instructions, not from a local user.
    package var followsOrders = false
    /// True to log each event of a run, and not only its warnings and its result.
    package var showsProgress = false
    private let log: @Sendable (String) -> Void

    package init(
        clusterOptions: [String],
        stateFolder: String,

        log: @escaping @Sendable (String) -> Void
    ) {
        (self.clusterOptions, self.stateFolder) = (clusterOptions, stateFolder)
        self.log = log
    }

    package var stateOptions: [String] { ["--state-dir", stateFolder] }
    var options: [String] { clusterOptions + stateOptions }
    /// The options for `run`, `resume` and `abort`.
    var runOptions: [String] { (showsProgress ? [] : ["--quiet"]) + options + (followsOrders ? ["--from-order"] : []) }

    /// The signals that halt a run when the agent must exit.
    ///
    /// First, SIGUSR1 lets the run finish its current nodes. It also tells the run that no user requested the stop. If
    /// that takes too long, SIGINT stops the run after its current playbook steps.
    private static let shutdownSequence: [TeardownStep] = [
        .send(signal: .userDefinedOne, allowedDurationToNextStep: .seconds(600)),
        .send(signal: .interrupt, allowedDurationToNextStep: .seconds(3600)),
    ]

    /// Runs an Evenkeel command as a child process. Uses the agent's own executable unless `otherExecutable` is given.
    package func run(_ words: [String], of otherExecutable: String? = nil) async throws -> CommandResult {
        let logLine = log
        var platform = PlatformOptions()
        platform.teardownSequence = Self.shutdownSequence
        if otherExecutable != nil {
            // Give the untested executable its own process group, so that its children can be killed with it.
            platform.processGroupID = 0
            platform.teardownSequence = [
                .send(signal: .kill, toProcessGroup: true, allowedDurationToNextStep: .seconds(1))
            ]
        }
        // Pass the debug log options only to the agent's own executable, because another release might not know them.
        let logOptions = otherExecutable == nil ? LogDestination.childArguments : []
        let result = try await Subprocess.run(
            .path(FilePath(otherExecutable ?? RunningProgram.path)),
            arguments: Arguments(logOptions + words),
            environment: .inherit.updating(
                followsOrders ? [.init(stringLiteral: OrderUploadRules.stateVariable): stateFolder] : [:]
            ),
            platformOptions: platform,
            input: .none,
            output: .string(limit: 16 << 20),
            error: .sequence
        ) { execution in
            var last: String?
            for try await line in execution.standardError.strings() where !line.isEmpty {
                if LogLine.matches(line) {
                    tryOrLog { try FileHandle.standardError.write(contentsOf: Data("\(line)\n".utf8)) }
                    continue
                }
                logLine(line)
                last = line
            }
            return last
        }
        // A run that has left nodes out has still finished. Its journal tells which they are.
        let hasFinished = otherExecutable == nil && result.terminationStatus == .exited(ExitStatus.incomplete.rawValue)
        if result.terminationStatus.isSuccess || hasFinished { return CommandResult(output: result.standardOutput) }
        let words = result.closureResult ?? "the subprocess failed with status \(result.terminationStatus)"
        let name = "evenkeel: "
        return CommandResult(
            output: result.standardOutput,
            failure: words.hasPrefix(name) ? String(words.dropFirst(name.count)) : words
        )
    }
}

extension EvenkeelSubprocessRunner {
    /// True if the agent runs in a Kubernetes pod.
    package static var isInCluster: Bool { ProcessInfo.processInfo.environment["KUBERNETES_SERVICE_HOST"] != nil }
    var isInCluster: Bool { Self.isInCluster }

    /// The node of the agent's pod, from the `NODE_NAME` variable in its manifest.
    var ownNode: String? { isInCluster ? ProcessInfo.processInfo.environment["NODE_NAME"] : nil }
}
