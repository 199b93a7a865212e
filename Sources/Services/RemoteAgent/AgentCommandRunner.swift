import Foundation
import Rollout
import Subprocess
import Support
import SystemPackage

/// This very program, as an agent starts it for the work that an order asks for.
package struct AgentCommandRunner: Sendable {
    /// What came of a command.
    struct CommandResult: Sendable {
        var output: String
        /// The last thing it complained of; nil where it succeeded.
        var failure: String?
    }

    /// How the commands reach the cluster.
    let clusterOptions: [String]
    /// Where they find the settings of reports.
    private let config: String?
    /// The folder that runs are recorded in.
    package let stateFolder: String
    let selfUpdate: SelfUpdate
    /// What the agent itself was started with.
    let arguments: [String]
    private let log: @Sendable (String) -> Void

    package init(
        clusterOptions: [String],
        config: String?,
        stateFolder: String,
        selfUpdate: SelfUpdate,
        arguments: [String],
        log: @escaping @Sendable (String) -> Void
    ) {
        (self.clusterOptions, self.config, self.stateFolder) = (clusterOptions, config, stateFolder)
        (self.selfUpdate, self.arguments, self.log) = (selfUpdate, arguments, log)
    }

    var stateOptions: [String] { ["--state-dir", stateFolder] }
    var options: [String] { clusterOptions + stateOptions }
    var reportOptions: [String] { stateOptions + (config.map { ["--config", $0] } ?? []) }

    private static var currentExecutable: String { Bundle.main.executablePath ?? CommandLine.arguments[0] }

    /// Whether this program is at work, or starts from now on.
    func isInUse(_ file: AgentOrderAttachment) -> Bool {
        selfUpdate.selectedDigest == file.sha256 || file.matchesFile(at: Self.currentExecutable)
    }

    /// Where a program with this digest lies, or will lie.
    func executablePath(of digest: String) -> String { selfUpdate.executablePath(of: digest) }

    /// How a run comes to its halt where the agent has to end: what is being serviced ends first, and where that takes too
    /// long, only the present steps. SIGUSR1 tells the run that its service has stopped it, and no person.
    private static let shutdownSequence: [TeardownStep] = [
        .send(signal: .userDefinedOne, allowedDurationToNextStep: .seconds(600)),
        .send(signal: .interrupt, allowedDurationToNextStep: .seconds(3600)),
    ]

    /// - Parameter program: another program's file; by default this one's.
    func run(_ words: [String], of program: String? = nil) async throws -> CommandResult {
        let tell = log
        var platform = PlatformOptions()
        platform.teardownSequence = Self.shutdownSequence
        if program != nil {
            // Whatever an unknown program starts ends with it.
            platform.processGroupID = 0
            platform.teardownSequence = [
                .send(signal: .kill, toProcessGroup: true, allowedDurationToNextStep: .seconds(1))
            ]
        }
        // Another program may be a release without the log options.
        let logOptions = program == nil ? LogDestination.childArguments : []
        let result = try await Subprocess.run(
            .path(FilePath(program ?? Self.currentExecutable)),
            arguments: Arguments(logOptions + words),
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
                tell(line)
                last = line
            }
            return last
        }
        if result.terminationStatus.isSuccess { return CommandResult(output: result.standardOutput) }
        let words = result.closureResult ?? "ended with \(result.terminationStatus)"
        let name = "evenkeel: "
        return CommandResult(
            output: result.standardOutput,
            failure: words.hasPrefix(name) ? String(words.dropFirst(name.count)) : words
        )
    }
}

extension AgentCommandRunner {
    /// What `evenkeel status --output json` says, as far as it matters here.
    struct RunStatusOutput: Decodable {
        struct SessionEntry: Decodable {}
        struct Node: Decodable { var cordoned: Bool }

        var run: String
        var state: String
        var reason: String?
        /// Nil for a run that is at work or over.
        var stoppedBy: String?
        var terms: RunStartConditions?
        var nodesDone: Int
        var nodesTotal: Int
        var nodes: [Node]
        var sessions: [SessionEntry]

        var marker: LastRunIDAndSessionCount { LastRunIDAndSessionCount(run: run, sessionCount: sessions.count) }

        private enum CodingKeys: String, CodingKey {
            case run, state, reason, stoppedBy, terms, nodesDone, nodesTotal, nodes
            case sessions = "hands"
        }
    }

    /// How the last run stands; nil where none was ever begun here.
    func status() async throws -> RunStatusOutput? {
        if !FileManager.default.fileExists(atPath: "\(stateFolder)/journal.sqlite") { return nil }
        let text = try await run(["status", "--output", "json"] + stateOptions).output
        return tryOrLog { try JSONDecoder().decode(RunStatusOutput.self, from: Data(text.utf8)) }
    }

    /// It runs in a pod of the cluster that it services.
    package static var isInCluster: Bool { ProcessInfo.processInfo.environment["KUBERNETES_SERVICE_HOST"] != nil }
    var isInCluster: Bool { Self.isInCluster }

    /// The node of that pod, as its manifest passes it on.
    var ownNode: String? { isInCluster ? ProcessInfo.processInfo.environment["NODE_NAME"] : nil }
}
