package import ClusterModel
package import Execution

/// The status of scheduled maintenance in the agent's report. The report is sent outside the site. So names of nodes or
/// workloads may appear only in explanations of problems.
package struct AgentScheduledMaintenanceStatus: Hashable, Sendable, Codable {
    /// The status of one scheduled maintenance.
    package struct ScheduleStatus: Hashable, Sendable, Codable {
        package var name: String
        /// The result of the last maintenance window, as in `evenkeel status --output json`. Nil before the first
        /// window.
        package var outcome: String?
        /// When the last maintenance window ended.
        package var at: Instant?
        /// The reason why the work in the last maintenance window failed or was only partly done.
        package var reason: LocalizableMessage?
        package var nodesDone: Int?
        package var nodesLeft: Int?
        /// How many of the latest maintenance windows in a row had work to do, but finished no node.
        package var windowsWithoutProgress = 0
        /// The last time when all nodes of this maintenance were up to date.
        package var lastSuccess: Instant?
        /// The reason why no maintenance runs although a maintenance window is open now.
        package var blockedReason: LocalizableMessage?
        /// True if nothing runs because a user paused the maintenance or its run.
        package var isPaused = false

        private enum CodingKeys: String, CodingKey {
            case name, outcome, at, reason, nodesDone, nodesLeft, windowsWithoutProgress, lastSuccess
            case blockedReason = "trouble"
            case isPaused
        }
    }

    package var entries: [ScheduleStatus] = []
    /// The number of notifications not yet delivered to hooks. Their texts are omitted, because they must not leave the
    /// site.
    package var undeliveredNotices = 0
    /// The reason why the scheduler could not do all the maintenance that was due at its last check.
    package var failure: LocalizableMessage?

    package init() {}
}

extension AgentScheduledMaintenanceStatus {
    /// Builds the report from the scheduler's saved state. Deleted maintenance entries are left out. Otherwise the
    /// report would show their last result forever.
    package init(_ record: UnattendedMaintenanceState) {
        entries = record.accountedUntil.keys.sorted().map { ScheduleStatus($0, in: record) }
        undeliveredNotices = record.notices.count
    }
}

extension AgentScheduledMaintenanceStatus.ScheduleStatus {
    fileprivate init(_ name: String, in record: UnattendedMaintenanceState) {
        self.init(name: name, lastSuccess: record.lastSuccess[name], blockedReason: record.open[name]?.problem)
        isPaused = record.open[name]?.isPaused ?? false
        let outcomes = record.outcomes.filter { $0.maintenance == name }
        guard let last = outcomes.last else { return }
        (outcome, at, nodesDone, nodesLeft) = (last.result.rawValue, last.at, last.nodesDone, last.nodesLeft)
        reason = last.result.needsAttention ? last.text : nil
        windowsWithoutProgress = outcomes.reversed().prefix { $0.result.needsAttention && $0.nodesDone == 0 }.count
    }
}
