package import ClusterModel

/// How one maintenance window of one entry has ended.
package struct MaintenanceWindowOutcome: Hashable, Sendable, Codable {
    /// Hooks, `evenkeel status`, metrics and site reports have the raw values.
    package enum Result: String, CaseIterable, Hashable, Sendable, Codable {
        case done, nothingNeeded, skipped, partlyDone, failed

        /// Whether all chosen nodes are up to date.
        package var isSuccess: Bool { self == .done || self == .nothingNeeded }

        /// Whether a person should look.
        package var needsAttention: Bool { self == .partlyDone || self == .failed }

        package var text: String {
            switch self {
            case .nothingNeeded: "nothing needed"
            case .partlyDone: "partly done"
            case .done, .skipped, .failed: rawValue
            }
        }
    }

    /// The name of the entry.
    package var maintenance: String
    /// When the window closes. It tells the windows of an entry apart.
    package var closing: Instant
    /// When the outcome was recorded.
    package var at: Instant
    package var result: Result
    /// What happened, for people.
    package var text: String
    package var nodesDone: Int
    /// The nodes that needed the maintenance and did not get it, as far as that is known.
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

/// A message for hooks that some of them have not taken yet.
package struct PendingHookNotification: Hashable, Sendable, Codable {
    /// The moment of the hooks: `blocked`, `windowEnded` or `heartbeat`.
    package var event: String
    package var at: Instant
    package var text: String
    /// The name of the entry.
    package var maintenance: String?
    package var outcome: MaintenanceWindowOutcome?
    /// The keys of the hooks that still have to get it.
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

/// What unattended maintenance keeps from one process, and one pod, to the next.
///
/// Older releases wrote `done`, `told`, `served` and `isAtWork`. They keep their meaning, and all other keys are optional.
package struct MaintenanceRecord: Hashable, Sendable, Codable {
    /// What is known of a window that has no outcome yet.
    package struct OpenWindow: Hashable, Sendable, Codable {
        package var closing: Instant
        /// The nodes that were done in it.
        package var nodesDone: Set<String> = []
        /// The nodes that a finished run has not done. They get no second try in this window.
        package var skippedNodes: Set<String> = []
        /// Why runs could not do nodes.
        package var skipReasons: [String] = []
        /// What keeps nodes out of the last plan, each with its fix.
        package var obstacles: [String] = []
        /// The nodes that need the maintenance and have not got it.
        package var nodesLeft: Set<String> = []
        /// Why nothing could be done at the last look.
        package var problem: String?
        /// A person has paused the entry or its run.
        package var isPaused = false
        /// The entry's unfinished run. If a person aborts it, the window ends.
        package var run: String?
        /// Another plan must follow the run, which does not have all nodes.
        package var hasMoreParts = true
        /// The playbook has `needed`.
        package var hasNeededScript = false
        /// All nodes have had their turn. They are only asked once more whether they still need one.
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

    /// The pause after a failure.
    package struct RetryBackoff: Hashable, Sendable, Codable {
        /// How many came one after another.
        package var failures: Int
        package var notBefore: Instant

        package init(failures: Int, notBefore: Instant) { (self.failures, self.notBefore) = (failures, notBefore) }
    }

    /// A run as it was seen last. What it has done since is added to a window once.
    package struct RunProgressAtLastPoll: Hashable, Sendable, Codable {
        package var id: String
        package var sessionCount: Int
        package var doneNodes: [String]
        package var isRunning: Bool
        package var isOver: Bool

        package init(_ run: RunSummary) {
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

    /// A person has paused a run on which no process was at work. The pause ends when a process takes the run up.
    package struct IdleRunPauseRequest: Hashable, Sendable, Codable {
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

    /// By entry: when the last window that has an outcome closes.
    package var done: [String: Instant] = [:]
    /// By entry: the notices since its last window has opened, which are not sent again before the next one.
    package var sentNotifications: [String: Set<String>] = [:]
    /// By entry: the nodes that have had their turn, while others are still to come.
    package var maintainedNodes: [String: [String]]?
    /// Only older releases set it: their run was stopped with the service, and not by a person.
    package var wasRunning: Bool?
    /// By entry: its windows, as the settings write them.
    package var windows: [String: [String]]?
    /// By entry: all windows that opened before this moment have an outcome, or are in `open`.
    package var accountedUntil: [String: Instant]?
    /// By entry.
    package var open: [String: OpenWindow]?
    /// The latest outcomes, oldest first.
    package var outcomes: [MaintenanceWindowOutcome]?
    /// By entry: when all of its nodes were up to date last.
    package var lastSuccess: [String: Instant]?
    package var notices: [PendingHookNotification]?
    package var pause: IdleRunPauseRequest?
    /// A run that was given up while it waited for its window. Only the cluster's copy may still know it.
    package var discardedRun: RunProgressAtLastPoll?
    package var lastRun: RunProgressAtLastPoll?
    /// A process was started, or the last run had nodes out of service when it could be read last.
    package var mayHaveNodesOut: Bool?
    /// For the finishing or giving up of the last run.
    package var retry: RetryBackoff?

    package init() {}

    /// The last outcome of each entry, by their names.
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
