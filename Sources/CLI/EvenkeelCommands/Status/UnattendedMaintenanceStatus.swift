import ClusterModel
import Execution
import Reporting

/// The status of unattended maintenance, for `evenkeel status`.
struct UnattendedMaintenanceStatus: Encodable {
    struct Entry: Encodable {
        var name: String
        var outcome: MaintenanceWindowOutcome.CompletionStatus
        var text: String
        /// When the outcome of the maintenance window was recorded.
        var at: String
        var nodesDone: Int
        var nodesLeft: Int
        var lastSuccess: String?
    }

    /// When `evenkeel maintain` or Evenkeel's agent last checked whether maintenance is due.
    let lastCheck: String?
    /// True if `evenkeel maintain` or `evenkeel agent` has made no check for a long time, and so has probably stopped.
    let isStale: Bool
    /// For each entry under `maintenance` in the settings: the outcome of its last maintenance window.
    let entries: [Entry]
    /// Why nothing could be done in each open maintenance window. The key is the name of the `maintenance` entry in the
    /// settings.
    let problems: [String: String]
    let undeliveredNotices: Int
    /// The user who has paused unattended maintenance. No run starts until a user runs `evenkeel resume` or `evenkeel
    /// abort`.
    let pausedBy: String?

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
                lastSuccess: record.lastSuccess?[last.maintenance].map { "\($0)" }
            )
        }
        problems = (record.open ?? [:]).compactMapValues(\.problem)
        undeliveredNotices = record.notices?.count ?? 0
        pausedBy = record.pause?.who ?? files.pauseRequest
    }

    func lines(_ style: TextLayoutOptions, now: Instant) -> [String] {
        func moment(_ text: String?) -> String {
            text.flatMap { Instant(text: $0) }.map { style.clock.shortTime($0, now: now) } ?? "never"
        }
        var texts = entries.map {
            "\($0.name): last window \($0.outcome.text) (\(moment($0.at))): \($0.text). Last success: \(moment($0.lastSuccess))"
        }
        texts += problems.sorted { $0.key < $1.key }.map { "\($0.key): its window is open, but \($0.value)" }
        if let pausedBy {
            texts.append("paused by \(pausedBy): nothing starts until `evenkeel resume` or `evenkeel abort`")
        }
        if undeliveredNotices > 0 {
            texts.append("\(undeliveredNotices.counted("notice")) could not be delivered to a hook yet")
        }
        let lastCheckText =
            lastCheck == nil ? "" : ", last check \(moment(lastCheck))\(isStale ? ": is the service running?" : "")"
        return ["Unattended maintenance\(lastCheckText)"]
            + texts.flatMap { TextWrapper.lines($0, width: style.textWidth, first: "    ", rest: "        ") }
    }

    private enum CodingKeys: String, CodingKey {
        case lastCheck = "lastLook"
        case isStale = "isSilent"
        case entries
        case problems = "troubles"
        case undeliveredNotices, pausedBy
    }
}
