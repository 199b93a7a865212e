package import ClusterModel
import Rollout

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
    package var steps: [SingleRunReport.PlaybookStepSummary] = []

    /// The name and the version, such as `NAME (VERSION)`. An upgrade can repeat the same work for each minor version.
    package var label: String { version.map { "\(name) (\($0))" } ?? name }

    /// True if the task has failed, or has started and was not finished.
    package var needsAttention: Bool { state == .failed || state == .unfinished }

    /// The names of the steps that ran. Omits a step whose `check` found nothing to do.
    var stepsText: String { steps.filter { $0.outcome != .alreadyDone }.map(\.name).joined(separator: ", ") }
}

extension BetweenWavesTaskSummary.State {
    /// The name of the state as shown to users.
    package var label: String {
        switch self {
        case .waiting, .running, .done, .skipped: rawValue
        case .unfinished: "not done"
        case .notNeeded: "not needed"
        case .failed: "FAILED"
        }
    }

    package var style: TextStyle {
        switch self {
        case .failed: .bad
        case .unfinished, .skipped: .warning
        case .waiting, .running, .done, .notNeeded: .plain
        }
    }
}

extension [BetweenWavesTaskSummary] {
    /// Returns a text such as `3 of 5 nodes and 1 of 3 machines`. A machine can be upgraded several times, and is done
    /// only after all these upgrades.
    package func progressText(nodesDone: Int, nodesTotal: Int) -> String {
        let nodes = "\(nodesDone) of \(nodesTotal) nodes"
        let byMachine = Dictionary(grouping: filter { $0.role != nil }, by: \.name)
        if byMachine.isEmpty { return nodes }
        let done = byMachine.values.count { tasks in tasks.allSatisfy { $0.state == .done || $0.state == .notNeeded } }
        let machines = "\(done) of \(byMachine.count) machines"
        return nodesTotal == 0 ? machines : "\(nodes) and \(machines)"
    }

    /// The tasks that were skipped although they are needed, each name once.
    package var skippedEntries: [SkippedNodeEntry] {
        var named: Set<String> = []
        return filter { $0.state == .skipped && named.insert($0.name).inserted }.map {
            SkippedNodeEntry(node: $0.name, reason: $0.reason ?? "")
        }
    }
}
