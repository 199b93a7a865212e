package import BackendAPI
package import ClusterModel
import Config
package import PlanModel
import Rollout

/// A playbook step that a run's previous computer has started, and that might still be running.
///
/// The step's script continues even if Evenkeel is killed. The computer that takes over cannot see the script.
package struct StepLeftOnPreviousWorkstation: Hashable, Sendable {
    package let name: String
    /// The node or machine that the step works on. Nil if there is none, or it is unknown.
    package let node: String?
    /// The time from which the script cannot be running any more.
    package let endsBy: Instant

    /// Local playbook steps might still be running on the previous computer. Returns the one that could end last, or
    /// nil.
    ///
    /// - Parameter lock: the cluster's Lease, if it has a holder.
    package static func last(in state: RunStateStoredInCluster, of plan: Plan, lock: ClusterRunLock?) throws -> Self? {
        guard let work = try UnfinishedPlaybookSteps(in: state, of: plan) else { return nil }
        let steps = (work.stepsOfNodes + work.stepsOfTasks + work.preparations).filter { $0.step.location == .operator }
        return last(of: steps, in: state, lock: lock)
    }

    /// Returns the step of a task that a run might still be executing, wherever it runs. No cordon shows such work.
    package static func ofTask(in state: RunStateStoredInCluster, of plan: Plan, lock: ClusterRunLock?) throws -> Self?
    {
        try UnfinishedPlaybookSteps(in: state, of: plan).flatMap { last(of: $0.stepsOfTasks, in: state, lock: lock) }
    }

    private static func last(
        of steps: [UnfinishedPlaybookSteps.Step],
        in state: RunStateStoredInCluster,
        lock: ClusterRunLock?
    ) -> Self? {
        let renewed = lock.flatMap { $0.holder.hasPrefix("\(state.run.id) ") ? $0.renewed : nil }
        return steps.map { node, step in
            // The Lease's last renewal shows when the old process died. Without it, allow time for every script of the
            // step and for every retry.
            let scripts = renewed == nil ? step.scripts.count * (step.retries + 1) : 1
            let start = max(renewed ?? state.savedAt, state.savedAt)
            return Self(name: step.name, node: node, endsBy: start + step.timeout * scripts)
        }
        .max { ($0.endsBy, $1.node ?? "") < ($1.endsBy, $0.node ?? "") }
    }
}

/// The steps that a run might have started, but has not recorded as finished.
private struct UnfinishedPlaybookSteps {
    typealias Step = (node: String?, step: PlaybookStep)

    private let plan: Plan
    private let playbook: Playbook
    private let events: [RunEvent]
    private let stepNames: [String: [String]]
    private let view: RunView

    init?(in state: RunStateStoredInCluster, of plan: Plan) throws {
        guard let embedded = plan.playbook, !state.isOver else { return nil }
        let playbook = try Playbook.load(file: embedded.file, text: embedded.text)
        let history = state.replayEvents
        let lists = history.compactMap(\.event.session).last?.steps ?? []
        let names = Dictionary(lists.flatMap { list in list.nodes.map { ($0, list.steps) } }) { $1 }
        var view = RunView(RunStateMachineConfiguration(waves: plan.waves, steps: names))
        for entry in history { view.apply(entry.event, at: entry.at) }
        (self.plan, self.playbook, self.view) = (plan, playbook, view)
        (events, stepNames) = (history.map(\.event), names)
    }

    /// The steps that might still be running, for each node: its next step, or the step that is being undone.
    var stepsOfNodes: [Step] {
        var indexByNode = view.nodes.filter { $0.value.phase == .inMaintenance }.mapValues(\.stepsDone)
        var undoing: [String: Int] = [:]
        for event in events {
            if case .undoing(let node, let step) = event { undoing[node] = step }
            if case .undone(let node, _, _) = event { undoing[node] = nil }
        }
        indexByNode.merge(undoing) { $1 }
        return indexByNode.flatMap { node, index -> [Step] in
            let name = stepNames[node]?.dropFirst(index).first
            return playbook.stages.flatMap(\.steps).filter { $0.name == name }.map { (node, $0) }
        }
    }

    /// The current step of each unfinished `BetweenWavesTask`. These steps might still be running. A task is left out
    /// if it has not started, or has failed since the run last started or resumed.
    var stepsOfTasks: [Step] {
        let lastSession = events.suffix(from: events.lastIndex { $0.session != nil } ?? 0)
        return plan.tasks.compactMap { task -> Step? in
            let progress = view.recorded.progress(of: task)
            let hasFailed = lastSession.contains { if case .taskFailed(task, _) = $0 { true } else { false } }
            guard progress.startedAt != nil, !progress.hasEnded, !hasFailed else { return nil }
            let steps =
                task.machine.map { playbook.steps(for: PlaybookNodeRole(of: $0)) }
                ?? playbook.onceSteps.map(\.step).filter { $0.name == task.name }
            return steps.dropFirst(progress.stepsDone).first.map { (task.machine?.name, $0) }
        }
    }

    /// The playbook's `prepare` steps that might still be running. Their progress is not saved in the cluster. So until
    /// the run cordons a node, assume that all of them are running.
    var preparations: [Step] {
        let hasCordoned = events.contains { if case .cordoned = $0 { true } else { false } }
        if hasCordoned || view.conclusion != nil { return [] }
        return playbook.stages.flatMap(\.prepare).map { (nil, $0) }
    }
}
