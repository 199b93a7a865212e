package import ClusterModel
import Reporting
package import Rollout
import Support

/// The playbook steps that have changed the failed nodes of a run, and so may have caused their failures.
package struct SuspectSteps: Sendable {
    package struct FailedNode: Sendable {
        package let name: String
        /// Nil if `evenkeel undo` can undo the node's steps.
        package let reasonNotToUndo: LocalizableMessage?
    }

    /// The names of the steps, without repeats.
    package let names: [String]
    package let nodes: [FailedNode]
    /// True if a resume would bring the steps to further nodes.
    package let threatensOtherNodes: Bool

    /// Nil if no step is suspect.
    package init?(of run: RecordedRun) {
        let failed = run.nodes.keys.filter { !run.suspectSteps(of: $0).isEmpty }.sorted()
        if failed.isEmpty { return nil }
        names = failed.flatMap { run.suspectSteps(of: $0) }.withoutRepeats
        nodes = failed.map { FailedNode(name: $0, reasonNotToUndo: run.reasonNotToUndo($0)) }
        threatensOtherNodes = run.nodes.values.contains {
            ![.returned, .recovered, .failed, .skipped].contains($0.phase)
        }
    }

    /// Nil if no step is suspect, or if the run does not wait for a user.
    init?(of history: RunHistory) {
        let run = history.recorded
        // The playbook is parsed only if it is needed, because the board reads the status again and again.
        guard history.isStopped, history.allowsUndo, SuspectSteps(of: run) != nil,
            let runWithScripts = tryOrLog({ try history.recordedRunWithUndoScripts() })
        else { return nil }
        self.init(of: runWithScripts)
    }
}
