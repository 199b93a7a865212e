package import Execution

/// Selects which run a command acts on, and whether it executes that run, aborts it, or undoes one of its nodes.
package enum RunLaunchMode: Sendable {
    /// Execute this plan, as a new run or by resuming its earlier run.
    case execute(ParsedPlanWithRawJSON)
    /// Resume the last run.
    case resume
    /// Take over a run that was started on another computer. The run's state is loaded from a copy in the cluster.
    case takeOver(UserApprovalOfStoredPlaybook)
    /// Abort the last run.
    case abort
    /// Abort a run using the copy of its state that is stored in the cluster, instead of a local journal.
    case abortFromCluster(UserApprovalOfStoredPlaybook)
    /// Undo the steps of a failed node of the last run. The run stays halted.
    case undo(node: String)

    /// The user's approval of the playbook. Set only if the run is loaded from the cluster instead of a local journal.
    var approval: UserApprovalOfStoredPlaybook? {
        switch self {
        case .takeOver(let approval), .abortFromCluster(let approval): approval
        case .execute, .resume, .abort, .undo: nil
        }
    }

    var takesOver: Bool { approval != nil }
    package var abortsRuns: Bool {
        switch self {
        case .abort, .abortFromCluster: true
        case .execute, .resume, .takeOver, .undo: false
        }
    }

    package var nodeToUndo: String? { if case .undo(let node) = self { node } else { nil } }

    /// False for an abort and an undo, which only bring nodes back into service.
    package var maintainsNodes: Bool { !abortsRuns && nodeToUndo == nil }

    /// True if this launch mode needs a run that is already recorded on this computer.
    var needsRecord: Bool {
        switch self {
        case .execute, .takeOver, .abortFromCluster: false
        case .resume, .abort, .undo: true
        }
    }
}
