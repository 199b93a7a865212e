package import ClusterModel
package import PlanModel
package import Rollout

/// What the scheduler needs of a run's timeline to decide whether it may resume the run unattended.
package struct UnattendedRunSummary: Hashable, Sendable {
    package var id: String
    package var state: RunState
    /// Nil while a process executes the run, and when it is over.
    package var stopCause: RunStopCause?
    /// The reason why the run has stopped, for users.
    package var reason: LocalizableMessage = ""
    /// The settings from the start of the run, such as its maintenance windows. Nil if no session has recorded them.
    package var startSettings: RunStartSettings?
    /// The number of processes that have started or resumed the run.
    package var sessionCount = 0
    /// The nodes whose maintenance is complete, sorted.
    package var doneNodes: [String] = []
    /// The nodes of the run whose maintenance is not complete, sorted.
    package var otherNodes: [String] = []
    /// The nodes that the run has cordoned, sorted. Includes nodes that the run might have cordoned without recording
    /// the cordon.
    package var cordonedNodes: [String] = []
    /// The nodes that the run could not maintain, each with the reason.
    package var skippedNodes: [String: LocalizableMessage] = [:]
    /// True if an abort of the run has begun.
    package var isAborting = false
    /// True if the run is known only from the cluster, not from a journal on this computer. Commands then need
    /// `--from-cluster`.
    package var isOnlyInCluster = false
    /// The digest of the plan's playbook and inputs. The events do not have it, so the caller sets it.
    package var playbookDigest: String?
    /// The package versions that the run installs. Nil if its playbook lists none.
    package var updates: PlannedUpdates?

    package init(id: String, state: RunState) { (self.id, self.state) = (id, state) }

    package var isOver: Bool { state.isOver }
}

extension UnattendedRunSummary {
    package init(_ timeline: RunTimeline) {
        self.init(id: timeline.record.id, state: timeline.state)
        let (run, sessions) = (timeline.recorded, timeline.processes.sessions)
        if let stop = timeline.stop { (stopCause, reason) = stop }
        (sessionCount, startSettings) = (sessions.count, sessions.last?.record.conditions)
        (updates, isAborting) = (run.changes?.updates, run.isAborting)
        let nodes = timeline.nodes.sorted { $0.name < $1.name }
        let hasBrokenOff = run.conclusion == nil || run.haltCode == .clusterUnreachable
        for node in nodes {
            if node.isMaintained { doneNodes.append(node.name) } else { otherNodes.append(node.name) }
            skippedNodes[node.name] = node.place.progress.failure?.reason
            guard let progress = run.nodes[node.name] else { continue }
            let isOut =
                progress.needsUncordon && progress.phase != .skipped || hasBrokenOff && progress.phase == .admitted
            if isOut { cordonedNodes.append(node.name) }
        }
        for entry in nodes.filter({ $0.phase == .skipped || $0.isUndone }).skippedEntries {
            skippedNodes[entry.node] = entry.reason
        }
        let tasks = timeline.tasks.filter { $0.task.machine != nil && run.spec.tasks.contains($0.task) }.map(\.summary)
        for (name, tasks) in Dictionary(grouping: tasks, by: \.name).sorted(by: { $0.key < $1.key }) {
            let isMaintained = tasks.contains { $0.state == .done } && tasks.allSatisfy(\.isDone)
            if isMaintained { doneNodes.append(name) } else { otherNodes.append(name) }
            skippedNodes[name] = tasks.lazy.compactMap(\.reason).first
        }
    }
}
