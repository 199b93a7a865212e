package import ClusterModel
import Execution

/// The status of the scheduled maintenance, as part of the report of `evenkeel agent`. The report is sent to people
/// outside the cluster's site. So names of nodes and workloads may appear only in the fields that explain a problem,
/// such as `reason`.
package struct MaintenanceStatusReport: Hashable, Sendable, Codable {
    /// The status of one scheduled maintenance. The agent has received this maintenance in a signed instruction (an
    /// order).
    package struct ScheduleStatus: Hashable, Sendable, Codable {
        package var name: String
        /// The result of the last maintenance window, as in `evenkeel status --output json`. Nil before the first
        /// window.
        package var outcome: String?
        /// When the last maintenance window ended.
        package var at: Instant?
        /// The reason why the work in the last maintenance window failed or was only partly done.
        package var reason: String?
        package var nodesDone: Int?
        package var nodesLeft: Int?
        /// The number of consecutive maintenance windows without progress, counted back from the latest window. In such
        /// a window, nodes needed maintenance, but no node was finished.
        package var windowsWithoutProgress = 0
        /// The last time when all nodes of this maintenance were up to date.
        package var lastSuccess: Instant?
        /// The reason why no maintenance runs although a maintenance window is open now.
        package var blockedReason: String?
        /// True if nothing runs because a user paused the maintenance or its run.
        package var isPaused = false

        private enum CodingKeys: String, CodingKey {
            case name, outcome, at, reason, nodesDone, nodesLeft, windowsWithoutProgress, lastSuccess
            case blockedReason = "trouble"
            case isPaused
        }
    }

    package var entries: [ScheduleStatus] = []
    /// The number of notifications that are not yet delivered to a hook (a webhook or command). The report has only
    /// this number, because the notification texts must not be sent outside.
    package var undeliveredNotices = 0
    /// The reason why the scheduler could not do all the maintenance that was due at its last check.
    package var failure: String?
}

extension MaintenanceStatusReport {
    /// Builds the report from the saved state of the maintenance scheduler. Omits scheduled maintenances that were
    /// removed or revoked. Such a maintenance never runs again, so its last result would otherwise stay in the report
    /// forever.
    init(_ record: UnattendedMaintenanceState) {
        entries = (record.accountedUntil ?? [:]).keys.sorted().map { ScheduleStatus($0, in: record) }
        undeliveredNotices = record.notices?.count ?? 0
    }
}

extension MaintenanceStatusReport.ScheduleStatus {
    fileprivate init(_ name: String, in record: UnattendedMaintenanceState) {
        self.init(name: name, lastSuccess: record.lastSuccess?[name], blockedReason: record.open?[name]?.problem)
        isPaused = record.open?[name]?.isPaused ?? false
        let outcomes = (record.outcomes ?? []).filter { $0.maintenance == name }
        guard let last = outcomes.last else { return }
        (outcome, at, nodesDone, nodesLeft) = (last.result.rawValue, last.at, last.nodesDone, last.nodesLeft)
        reason = last.result.needsAttention ? last.text : nil
        windowsWithoutProgress = outcomes.reversed().prefix { $0.result.needsAttention && $0.nodesDone == 0 }.count
    }
}
