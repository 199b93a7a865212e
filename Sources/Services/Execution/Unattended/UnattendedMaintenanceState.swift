package import ClusterModel

/// The outcome of one maintenance window, for one entry under `maintenance` in the settings.
package struct MaintenanceWindowOutcome: Hashable, Sendable, Codable {
    /// The result of the maintenance window. The raw values are visible to users: in notifications (hooks), `evenkeel
    /// status`, metrics and the reports of `evenkeel agent`.
    package enum Result: String, CaseIterable, Hashable, Sendable, Codable {
        case done, nothingNeeded, skipped, partlyDone, failed

        /// True if all nodes of this scheduled maintenance are up to date: they were maintained, or needed nothing.
        package var isSuccess: Bool { self == .done || self == .nothingNeeded }

        /// True if the maintenance has failed or is only partly done, so that a user should investigate.
        package var needsAttention: Bool { self == .partlyDone || self == .failed }

        package var text: String {
            switch self {
            case .nothingNeeded: "nothing needed"
            case .partlyDone: "partly done"
            case .done, .skipped, .failed: rawValue
            }
        }
    }

    /// The name of the entry under `maintenance` in the settings.
    package var maintenance: String
    /// The time when the maintenance window closes. This time distinguishes the window from other windows of the same
    /// `maintenance` entry in the settings.
    package var closing: Instant
    /// The time when the outcome was recorded.
    package var at: Instant
    package var result: Result
    /// A description of the outcome for users.
    package var text: String
    package var nodesDone: Int
    /// The number of nodes that needed maintenance and did not get it, as far as known.
    package var nodesLeft: Int

    package init(
        maintenance: String,
        closing: Instant,
        at: Instant,
        result: Result,
        text: String,
        nodesDone: Int = 0,
        nodesLeft: Int = 0
    ) {
        (self.maintenance, self.closing, self.at, self.result) = (maintenance, closing, at, result)
        (self.text, self.nodesDone, self.nodesLeft) = (text, nodesDone, nodesLeft)
    }
}

/// A notification that has not been delivered to all hooks yet. A hook is a webhook or a command from the settings.
package struct PendingHookNotification: Hashable, Sendable, Codable {
    /// The kind of the notification: `blocked`, `windowEnded` or `heartbeat`.
    package var event: String
    package var at: Instant
    package var text: String
    /// The name of the entry under `maintenance` in the settings.
    package var maintenance: String?
    package var outcome: MaintenanceWindowOutcome?
    /// The keys that identify the hooks (webhooks or commands) which have not received the notification yet.
    package var waitingHooks: [String] = []

    package init(
        event: String,
        at: Instant,
        text: String,
        maintenance: String? = nil,
        outcome: MaintenanceWindowOutcome? = nil
    ) {
        (self.event, self.at, self.text, self.maintenance, self.outcome) = (event, at, text, maintenance, outcome)
    }
}

/// The state that unattended maintenance keeps across restarts of its process or pod.
///
/// The state must stay compatible with older Evenkeel releases, which wrote only the JSON keys `done`, `told`, `served`
/// and `isAtWork`. So these four keys keep their meaning, and all other keys are optional.
package struct UnattendedMaintenanceState: Hashable, Sendable, Codable {
    /// The progress so far in a maintenance window whose final outcome is not recorded yet.
    package struct CurrentWindowProgress: Hashable, Sendable, Codable {
        package var closing: Instant
        /// The nodes that were maintained in this maintenance window.
        package var nodesDone: Set<String> = []
        /// The nodes that were left without maintenance when their run finished. These nodes get no second attempt in
        /// this maintenance window.
        package var skippedNodes: Set<String> = []
        /// The reasons why runs could not maintain nodes.
        package var skipReasons: [String] = []
        /// The problems that prevented the last plan from including some nodes, each with advice on how to solve it.
        package var obstacles: [String] = []
        /// The nodes that still need maintenance.
        package var nodesLeft: Set<String> = []
        /// The reason why no maintenance could be done when the scheduler last checked this maintenance window.
        package var problem: String?
        /// True if a user has paused this scheduled maintenance or its run.
        package var isPaused = false
        /// The ID of the unfinished run of this scheduled maintenance. If a user aborts that run, the scheduler does no
        /// more work in this maintenance window.
        package var run: String?
        /// True if the current run covers only some of the nodes. Another plan must then be made for the remaining
        /// nodes.
        package var hasMoreParts = true
        /// True if the playbook has a `needed` script, which checks whether a node needs maintenance.
        package var hasNeededScript = false
        /// True if all nodes have had their maintenance. The only remaining work is a final check whether any node
        /// still needs maintenance.
        package var isWorkDone = false
        package var retry: RetryBackoff?

        package init(closing: Instant) { self.closing = closing }

        private enum CodingKeys: String, CodingKey {
            case closing, nodesDone
            case skippedNodes = "passedNodes"
            case skipReasons = "leftOut"
            case obstacles, nodesLeft
            case problem = "trouble"
            case isPaused, run, hasMoreParts
            case hasNeededScript = "asksNodes"
            case isWorkDone, retry
        }
    }

    /// The backoff after a failure.
    package struct RetryBackoff: Hashable, Sendable, Codable {
        /// The number of consecutive failures.
        package var failures: Int
        package var notBefore: Instant

        package init(failures: Int, notBefore: Instant) { (self.failures, self.notBefore) = (failures, notBefore) }
    }

    /// The progress of a run when the scheduler last checked the run. The scheduler adds each run's progress to the
    /// totals of the maintenance window. It adds only what is newer than this value, so that nothing is counted twice.
    package struct LastSeenProgress: Hashable, Sendable, Codable {
        package var id: String
        package var sessionCount: Int
        package var doneNodes: [String]
        package var isRunning: Bool
        package var isOver: Bool

        package init(_ run: UnattendedRunSummary) {
            (id, sessionCount, doneNodes) = (run.id, run.sessionCount, run.doneNodes)
            (isRunning, isOver) = (run.state == .running, run.isOver)
        }

        private enum CodingKeys: String, CodingKey {
            case id
            case sessionCount = "hands"
            case doneNodes
            case isRunning = "isAtWork"
            case isOver
        }
    }

    /// A user's request to pause a run that had already stopped. The pause ends when an Evenkeel process resumes the
    /// run.
    package struct PendingPauseRequest: Hashable, Sendable, Codable {
        package var run: String
        package var sessionCount: Int
        package var who: String

        package init(run: String, sessionCount: Int, who: String) {
            (self.run, self.sessionCount, self.who) = (run, sessionCount, who)
        }

        private enum CodingKeys: String, CodingKey {
            case run
            case sessionCount = "hands"
            case who
        }
    }

    /// The closing time of the last maintenance window whose outcome is recorded. The key is the name of a
    /// `maintenance` entry in the settings.
    package var done: [String: Instant] = [:]
    /// The notifications that were sent since the last maintenance window opened. These notifications are not sent
    /// again before the next maintenance window. Indexed by the name of the `maintenance` entry in the settings.
    package var sentNotifications: [String: Set<String>] = [:]
    /// The nodes that a scheduled maintenance has already finished. Maintaining all nodes may take several maintenance
    /// windows, so the list is kept while other nodes still need this maintenance. The key is the name of a
    /// `maintenance` entry in the settings.
    package var maintainedNodes: [String: [String]]?
    /// True if the run was interrupted because the long-running Evenkeel process was stopped, and not because a user
    /// paused the run. Only older Evenkeel releases set this field.
    package var wasRunning: Bool?
    /// The maintenance windows, in the format of the settings file. Indexed by the name of the `maintenance` entry in
    /// the settings.
    package var windows: [String: [String]]?
    /// The scheduler has recorded every maintenance window that opened before this time. Each such window has an
    /// outcome, or is still in progress (see the property `open`). The key is the name of a `maintenance` entry in the
    /// settings.
    package var accountedUntil: [String: Instant]?
    /// The progress in the maintenance window that is open now, or that has no final outcome yet. The key is the name
    /// of a `maintenance` entry in the settings.
    package var open: [String: CurrentWindowProgress]?
    /// The outcomes of the latest maintenance windows, oldest first.
    package var outcomes: [MaintenanceWindowOutcome]?
    /// The last time at which all selected nodes were up to date. Indexed by the name of the `maintenance` entry in the
    /// settings.
    package var lastSuccess: [String: Instant]?
    package var notices: [PendingHookNotification]?
    package var pause: PendingPauseRequest?
    /// The last run that Evenkeel's maintenance scheduler has discarded. The run had stopped to wait for a maintenance
    /// window. The run state in the cluster may still show this run as unfinished. This field tells the scheduler to
    /// ignore the run.
    package var discardedRun: LastSeenProgress?
    package var lastRun: LastSeenProgress?
    /// True if some nodes may currently be cordoned by a run. The scheduler sets this flag when it starts a process for
    /// a run. It also sets the flag if the last run is still active, or has left nodes cordoned.
    package var mayHaveNodesOut: Bool?
    /// The backoff after the scheduler has failed to finish or abort the last run.
    package var retry: RetryBackoff?

    package init() {}

    /// The last outcome of each `maintenance` entry in the settings, sorted by the entry's name.
    package var lastOutcomes: [MaintenanceWindowOutcome] {
        Dictionary((outcomes ?? []).map { ($0.maintenance, $0) }) { $1 }.values.sorted {
            $0.maintenance < $1.maintenance
        }
    }

    private enum CodingKeys: String, CodingKey {
        case done
        case sentNotifications = "told"
        case maintainedNodes = "served"
        case wasRunning = "isAtWork"
        case windows, accountedUntil, open, outcomes, lastSuccess, notices, pause, discardedRun, lastRun,
            mayHaveNodesOut, retry
    }
}
