package import ClusterModel
package import Execution

/// The status of unattended maintenance, for `evenkeel status`.
package struct UnattendedMaintenanceStatus: Encodable {
    package struct Entry: Encodable {
        package var name: String
        package var outcome: MaintenanceWindowOutcome.CompletionStatus
        package var text: LocalizableMessage
        /// When the outcome of the maintenance window was recorded.
        package var at: String
        package var nodesDone: Int
        var nodesLeft: Int
        package var lastSuccess: String?
    }

    /// When `evenkeel maintain` or Evenkeel's agent last checked whether maintenance is due.
    package let lastCheck: String?
    /// True if `evenkeel maintain` or `evenkeel agent` has made no check for a long time, and so has probably stopped.
    package let isStale: Bool
    /// For each entry under `maintenance` in the settings: the outcome of its last maintenance window.
    package let entries: [Entry]
    /// Why nothing could be done in each open maintenance window. The key is the name of the `maintenance` entry in the
    /// settings.
    package let problems: [String: LocalizableMessage]
    package let undeliveredNotices: Int
    /// The user who has paused unattended maintenance. No run starts until a user runs `evenkeel resume` or `evenkeel
    /// abort`.
    package let pausedBy: String?

    /// If the last check is older than this, unattended maintenance has probably stopped. `evenkeel maintain` checks
    /// every minute. `evenkeel agent` checks at the interval in `orders.every`.
    private static let staleAfter: Duration = .seconds(3600)

    /// Returns nil if unattended maintenance has never run on the local computer.
    init?(_ files: MaintenanceStateFiles, now: Instant) throws {
        guard let record = try files.readRecord() else { return nil }
        lastCheck = files.lastCheck.map { "\($0)" }
        isStale = files.lastCheck.map { now.since($0) > Self.staleAfter } ?? false
        entries = record.lastOutcomes.map { last in
            Entry(
                name: last.maintenance,
                outcome: last.result,
                text: last.text,
                at: "\(last.at)",
                nodesDone: last.nodesDone,
                nodesLeft: last.nodesLeft,
                lastSuccess: record.lastSuccess[last.maintenance].map { "\($0)" }
            )
        }
        problems = record.open.compactMapValues(\.problem)
        undeliveredNotices = record.notices.count
        pausedBy = record.pause?.who ?? files.pauseRequest
    }

    private enum CodingKeys: String, CodingKey {
        case lastCheck = "lastLook"
        case isStale = "isSilent"
        case entries
        case problems = "troubles"
        case undeliveredNotices, pausedBy
    }
}
