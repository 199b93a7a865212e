import Execution
import Foundation
import Rollout
import Storage
import Support

/// Asks the run that is executing on this computer to skip a node.
struct SkipNodeRequestSender {
    private let location: JournalLocation
    /// How long to wait until the run has read the request to skip a node. A run checks for requests every second.
    private static let timeout: Duration = .seconds(15)

    init(_ location: JournalLocation) { self.location = location }

    /// Asks the active run to skip the node.
    ///
    /// - Returns: a message that says what happens to the node.
    /// - Throws: `CommandError` if no run is active, or if the node is already done or not in the plan.
    func skip(_ node: String) async throws -> String {
        let journal = try location.journal()
        guard let record = try await journal.runs().first else {
            throw CommandError("no run is recorded: there is nothing to skip")
        }
        let history = try await RunHistory.read(record, from: journal, isLast: true)
        guard history.processID != nil else {
            let commands = SuggestedCommands(location: location, journal: journal.file)
            throw CommandError("no run is active: see `evenkeel status`, and continue with `\(commands.resume)`")
        }
        guard let progress = history.stateMachine.nodes[node] else {
            throw CommandError("\(node): is not in the plan of \(record.id): see `evenkeel status --verbose`")
        }
        guard history.stateMachine.maySkip(node) || progress.phase == .failed else {
            throw CommandError("\(node): is done already: see `evenkeel status`")
        }
        let file = try SkipNodeRequest(node: node, user: CurrentUser.name).write(beside: journal.file)
        let end = ContinuousClock.now + Self.timeout
        while FileManager.default.fileExists(atPath: file) {
            guard ContinuousClock.now < end else {
                tryOrLog { try FileManager.default.removeItem(atPath: file) }
                throw CommandError("the run does not answer: see `evenkeel status`")
            }
            try await ContinuousClock().sleep(for: .milliseconds(100))
        }
        let work = history.status?.nodes.first { $0.node == node }?.runningStep
        return work.map { "\(node): \u{201C}\($0.name)\u{201D} is told to end, and the run continues without the node" }
            ?? "the run continues without \(node)"
    }
}
