package import ClusterModel

/// The result of work between two waves. That work is a run-once playbook step, or the maintenance of a non-Kubernetes
/// machine.
package struct BetweenWavesTaskSummary: Hashable, Sendable, Codable {
    package enum State: String, Hashable, Sendable, Codable, CaseIterable {
        case waiting, running
        /// The task has started, and its run has stopped before the task's end.
        case unfinished
        case done
        /// The playbook's `needed` script found nothing to do on the machine.
        case notNeeded
        case failed, skipped
    }

    /// The name of the step or of the machine.
    package var name: String
    /// The role of the machine. Nil for a step that runs once.
    package var role: NonNodeControlPlaneMachine.Role?
    package var when: RolloutMilestone
    /// The version of the upgrade to which the task belongs. Nil if the run is no upgrade.
    package var version: String?
    package var state = State.waiting
    /// The reason why the task has failed or was skipped.
    package var reason: LocalizableMessage?
    package var startedAt: String?
    /// The time when the work on the task last ended. Nil before its start, and while it runs.
    package var endedAt: String?
    /// The time that the run has worked on the task. The time between a stop and a resume does not count.
    package var seconds = 0.0
    package var steps: [PlaybookStepSummary] = []

    /// The name and the version, such as `NAME (VERSION)`. An upgrade can repeat the same work for each minor version.
    package var label: String { version.map { "\(name) (\($0))" } ?? name }

    package var isDone: Bool { state == .done || state == .notNeeded }

    /// True if the task has failed, or has started and was not finished.
    package var needsAttention: Bool { state == .failed || state == .unfinished }
}

extension [BetweenWavesTaskSummary] {
    /// The tasks that were skipped although they are needed, each name once.
    package var skippedEntries: [SkippedNodeEntry] {
        var named: Set<String> = []
        return filter { $0.state == .skipped && named.insert($0.name).inserted }.map {
            SkippedNodeEntry(node: $0.name, reason: $0.reason ?? "")
        }
    }
}
