package import ClusterModel
package import Foundation
import Rollout

/// The outcome of one maintenance window, for one entry under `maintenance` in the settings.
package struct MaintenanceWindowOutcome: Hashable, Sendable, Codable {
    /// The result of the maintenance window. The raw values are visible to users: in notifications (hooks), `evenkeel
    /// status`, metrics and the reports of `evenkeel agent`.
    package enum CompletionStatus: String, CaseIterable, Hashable, Sendable, Codable {
        case done, nothingNeeded, skipped, partlyDone, failed

        /// True if all nodes of this scheduled maintenance are up to date: they were maintained, or needed nothing.
        package var isSuccess: Bool { self == .done || self == .nothingNeeded }

        /// True if the maintenance has failed or is only partly done, so that a user should investigate.
        package var needsAttention: Bool { self == .partlyDone || self == .failed }

        package var text: LocalizableMessage {
            switch self {
            case .nothingNeeded: "nothing needed"
            case .partlyDone: "partly done"
            case .done: "done"
            case .skipped: "skipped"
            case .failed: "failed"
            }
        }
    }

    /// The name of the entry under `maintenance` in the settings.
    package var maintenance: String
    /// When the maintenance window closes. Also identifies the window.
    package var closing: Instant
    /// The time when the outcome was recorded.
    package var at: Instant
    package var result: CompletionStatus
    /// A description of the outcome for users.
    package var text: LocalizableMessage
    package var nodesDone: Int
    /// The number of nodes that needed maintenance and did not get it, as far as known.
    package var nodesLeft: Int

    package init(
        maintenance: String,
        closing: Instant,
        at: Instant,
        result: CompletionStatus,
        text: LocalizableMessage,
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

/// The state that unattended maintenance keeps across restarts.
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
        package var skipReasons: [LocalizableMessage] = []
        /// The problems that kept nodes out of the last plan, each with advice.
        package var obstacles: [LocalizableMessage] = []
        /// The nodes that still need maintenance.
        package var nodesLeft: Set<String> = []
        /// The reason why no maintenance could be done when the scheduler last checked this maintenance window.
        package var problem: LocalizableMessage?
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
        /// True if all nodes are maintained, and only a final check of the nodes remains.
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

    /// A run's progress when the scheduler last checked it. Saved so that no progress is counted twice.
    package struct LastSeenProgress: Hashable, Sendable, Codable {
        package var id: String
        package var sessionCount: Int
        package var doneNodes: [String]
        package var isRunning: Bool
        package var isOver: Bool

        package init(_ run: UnattendedRunSummary) {
            (id, sessionCount, doneNodes) = (run.id, run.sessionCount, run.doneNodes)
            (isRunning, isOver) = (run.state.isActive, run.isOver)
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

    private var version = 3
    /// For each maintenance name: the closing time of the last window that has a recorded outcome.
    package var done: [String: Instant] = [:]
    /// For each maintenance name: the notifications already sent. They are not repeated until the next window opens.
    package var sentNotifications: [String: Set<String>] = [:]
    /// For each maintenance name: the nodes that are already finished. The list is kept because finishing all nodes
    /// might take several windows.
    package var maintainedNodes: [String: [String]] = [:]
    /// True if a shutdown of Evenkeel has interrupted the run, although its journal shows a user's pause.
    package var wasRunning: Bool?
    /// For each maintenance name: its windows, in the format of the settings file.
    package var windows: [String: [String]] = [:]
    /// By maintenance name: all maintenance windows before this time are already recorded.
    package var accountedUntil: [String: Instant] = [:]
    /// For each maintenance name: the progress in the window that has no outcome yet.
    package var open: [String: CurrentWindowProgress] = [:]
    /// The outcomes of the latest maintenance windows, oldest first.
    package var outcomes: [MaintenanceWindowOutcome] = []
    /// For each maintenance name: the last time when all of its nodes were up to date.
    package var lastSuccess: [String: Instant] = [:]
    package var notices: [PendingHookNotification] = []
    package var pause: PendingPauseRequest?
    /// The last discarded run. The cluster might still show it as unfinished, but the scheduler must ignore it.
    package var discardedRun: LastSeenProgress?
    package var lastRun: LastSeenProgress?
    /// True if a run might have nodes cordoned now: it is starting, is active, or has left nodes cordoned.
    package var mayHaveNodesOut: Bool?
    /// The backoff after the scheduler has failed to finish or abort the last run.
    package var retry: RetryBackoff?
    /// The ID of the run that the scheduler itself aborts, to plan again. That abort says nothing about its patch.
    package var replacedRun: String?
    /// For each maintenance name: its last aborted patch, until a run has passed or no node needs it any more.
    package var abortedPatches: [String: AbortedPatch] = [:]

    package init() {}

    /// The last outcome of each `maintenance` entry in the settings, sorted by the entry's name.
    package var lastOutcomes: [MaintenanceWindowOutcome] {
        Dictionary(outcomes.map { ($0.maintenance, $0) }) { $1 }.values.sorted {
            $0.maintenance < $1.maintenance
        }
    }

    private enum CodingKeys: String, CodingKey {
        case version, done
        case sentNotifications = "told"
        case maintainedNodes = "served"
        case wasRunning = "isAtWork"
        case windows, accountedUntil, open, outcomes, lastSuccess, notices, pause, discardedRun, lastRun,
            mayHaveNodesOut, retry, replacedRun, abortedPatches
    }
}

extension UnattendedMaintenanceState {
    /// Reads a state file of any version. Version 1 has only `done`, `told`, `served` and `isAtWork`.
    package init(stored data: Data) throws {
        let json = try VersionedJSON.upgraded(data, to: Self().version) { state in
            for key in ["served", "windows", "accountedUntil", "open", "lastSuccess", "abortedPatches"] {
                state.addMissing([key: VersionedJSON.Object()])
            }
            state.addMissing(["outcomes": [Any](), "notices": [Any]()])
        }
        self = try JSONDecoder().decode(WithStoredMessages<Self>.self, from: json).value
    }
}
