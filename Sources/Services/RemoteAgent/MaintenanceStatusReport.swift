package import ClusterModel
import Execution

/// How unattended maintenance stands at a site. Only its reasons can have names of nodes and workloads.
package struct MaintenanceStatusReport: Hashable, Sendable, Codable {
    /// One entry of the standing order.
    package struct Entry: Hashable, Sendable, Codable {
        package var name: String
        /// How its last window has ended, as `evenkeel status --output json` has it; nil before the first one.
        package var outcome: String?
        /// When that was.
        package var at: Instant?
        /// Why that window has failed, or was only partly done.
        package var reason: String?
        package var nodesDone: Int?
        package var nodesLeft: Int?
        /// How many of its last windows in a row had work, and did no node.
        package var windowsWithoutProgress = 0
        /// When all of its nodes were up to date last.
        package var lastSuccess: Instant?
        /// Why nothing is done in a window that is open now.
        package var blockedReason: String?
        /// That is because a person has paused the entry or its run.
        package var isPaused = false

        private enum CodingKeys: String, CodingKey {
            case name, outcome, at, reason, nodesDone, nodesLeft, windowsWithoutProgress, lastSuccess
            case blockedReason = "trouble"
            case isPaused
        }
    }

    package var entries: [Entry] = []
    /// Notices that a hook has not taken yet. Their texts stay at the site.
    package var undeliveredNotices = 0
    /// Why the last look could not do all that was due.
    package var failure: String?
}

extension MaintenanceStatusReport {
    /// Entries that were removed or revoked are not in it: nothing could ever mend their last outcome.
    init(_ record: MaintenanceRecord) {
        entries = (record.accountedUntil ?? [:]).keys.sorted().map { Entry($0, in: record) }
        undeliveredNotices = record.notices?.count ?? 0
    }
}

extension MaintenanceStatusReport.Entry {
    fileprivate init(_ name: String, in record: MaintenanceRecord) {
        self.init(name: name, lastSuccess: record.lastSuccess?[name], blockedReason: record.open?[name]?.problem)
        isPaused = record.open?[name]?.isPaused ?? false
        let outcomes = (record.outcomes ?? []).filter { $0.maintenance == name }
        guard let last = outcomes.last else { return }
        (outcome, at, nodesDone, nodesLeft) = (last.result.rawValue, last.at, last.nodesDone, last.nodesLeft)
        reason = last.result.needsAttention ? last.text : nil
        windowsWithoutProgress = outcomes.reversed().prefix { $0.result.needsAttention && $0.nodesDone == 0 }.count
    }
}
