import BackendAPI
import ClusterModel
import Execution
import PlanModel
import Rollout
import Support

/// Checks that the scripts of the run in the cluster have ended, before this computer takes that run over or starts
/// another one. Otherwise a step could run twice at the same time.
struct ScriptOverlapCheck {
    let plan: Plan
    let state: RunStateStoredInCluster

    /// The same account on the same computer skips this check. A lock file keeps its scripts from overlapping.
    func requireEndBeforeTakeover(on backend: any ClusterBackend, in context: OperationContext) async throws {
        guard state.user != CurrentUser.name, try LocallyExecutedPlaybookSteps(of: plan.playbook) != nil,
            let step = try StepLeftOnPreviousWorkstation.last(in: state, of: plan, lock: try await backend.lock())
        else { return }
        try Self.requireEnd(of: step, place: "at \(state.user)", otherwise: "the run was not taken over", in: context)
    }

    /// `RunTakeover.requireNoAbandonedRun` finds the steps of nodes by their cordons, and reports an unreadable copy.
    static func requireEndBeforeNewRun(on backend: any ClusterBackend, in context: OperationContext) async throws {
        guard let stored = await tryOrLog({ try await backend.runStateStore?.loadRunState() }),
            let state = tryOrLog({ try RunStateStoredInCluster(text: stored.text) }), !state.isOver,
            let plan = tryOrLog({ try ParsedPlanWithRawJSON(of: state.run).plan }), !plan.tasks.isEmpty,
            let step = try StepLeftOnPreviousWorkstation.ofTask(in: state, of: plan, lock: try await backend.lock())
        else { return }
        let place = "in the unfinished run \(state.run.id) by \(state.user)"
        try requireEnd(of: step, place: place, otherwise: "no new run was started", in: context)
    }

    /// Throws if the step might still be running. The user can instead confirm that it has ended.
    private static func requireEnd(
        of step: StepLeftOnPreviousWorkstation,
        place: String,
        otherwise outcome: String,
        in context: OperationContext
    ) throws {
        guard context.time.now < step.endsBy else { return }
        let name = "step \u{201C}\(step.name)\u{201D}" + (step.node.map { " for \($0)" } ?? "")
        let danger = "\(name) may still be running \(place)"
        guard let prompts = context.prompts else {
            throw UserError(
                "\(danger), so \(outcome). Retry after \(step.endsBy). If you know that the step has finished, rerun "
                    + "this command in a terminal and confirm at the prompt"
            )
        }
        context.note("\(danger), until \(step.endsBy)")
        if prompts.confirm("The step must not run twice at the same time. Has the earlier attempt finished?") { return }
        throw CommandError("\(outcome): retry after \(step.endsBy)", code: .interrupted)
    }
}
