package import ClusterModel
import PlanModel
import Reporting
package import Rollout
import Support

/// The playbook steps that have changed the failed nodes of a run, and so may have caused their failures.
package struct SuspectSteps: Sendable {
    package struct FailedNode: Sendable {
        package let name: String
        package let isRolledBack: Bool
        /// Nil if `evenkeel undo` can undo the node's steps.
        package let reasonNotToUndo: LocalizableMessage?
    }

    /// The names of the steps, without repeats.
    package let names: [String]
    package let nodes: [FailedNode]
    private let updates: [PackageUpdate]
    /// True if a resume would bring the steps to further nodes.
    package let threatensOtherNodes: Bool

    /// Nil if no step is suspect.
    package init?(of run: RecordedRun) {
        let failed = run.nodes.keys.filter { !run.suspectSteps(of: $0).isEmpty }.sorted()
        if failed.isEmpty { return nil }
        names = failed.flatMap { run.suspectSteps(of: $0) }.withoutRepeats
        nodes = failed.map {
            FailedNode(
                name: $0,
                isRolledBack: run.nodes[$0]?.isRolledBack == true,
                reasonNotToUndo: run.reasonNotToUndo($0)
            )
        }
        updates = failed.flatMap(run.updates).withoutRepeats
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

    private static let maxUpdates = 3

    /// Every form of a halt has these words.
    package var likelyCause: String {
        let steps = names.map { "\u{201C}\($0)\u{201D}" }.joined(separator: ", ")
        let suspicion = "\(names.count == 1 ? "step" : "steps") \(steps)"
        var packages = updates.prefix(Self.maxUpdates).map { "\($0.name) \($0.from.map { "\($0) -> " } ?? "")\($0.to)" }
        if updates.count > Self.maxUpdates { packages.append("and \(updates.count - Self.maxUpdates) more") }
        return packages.isEmpty ? suspicion : "\(suspicion) (\(packages.joined(separator: ", ")))"
    }

    /// Never `resume`, which would bring the steps to the next node.
    func nextCommand(_ commands: SuggestedCommands) -> String {
        nodes.first { $0.reasonNotToUndo == nil }.map { commands.undo($0.name) } ?? commands.abort
    }
}
