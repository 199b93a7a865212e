import Config
import Execution
import PlanModel
import Rollout

extension RunHistory {
    /// True if the run has halted. An undo that has crashed can be repeated too, because it has touched no other node.
    var allowsUndo: Bool {
        [.halted, .paused].contains(state) || state == .crashed && timeline.processes.nodeOfLastUndo != nil
    }

    /// Returns the state of the run, which also knows the steps that can be undone.
    ///
    /// The journal has only the names of a node's steps, so their `undo` scripts come from the playbook in the plan.
    func recordedRunWithUndoScripts() throws -> RecordedRun {
        guard let stored = plan.playbook else { return recorded }
        let playbook = try Playbook.load(file: stored.file, text: stored.text)
        let stepsOfRoles = playbook.roles.map { playbook.steps(for: $0) }
        let undoableSteps = recorded.spec.steps.mapValues { names in
            // The journal does not have the node's role. If several roles have these names, each one needs the script.
            let candidates = stepsOfRoles.filter { $0.map(\.name) == names }
            return Set(names.indices.filter { index in candidates.allSatisfy { $0[index].isUndoable } })
        }
        var replayed = RunView(replaying: plan, undoableSteps: undoableSteps)
        for entry in events { replayed.apply(entry.event, at: entry.at) }
        return replayed.recorded
    }
}
