import BackendAPI
import ClusterModel
import Execution
import Planning
import Support

/// Checks that the old computer has finished its script before this computer takes over the run. Otherwise a step could
/// run twice at the same time.
struct TakeoverScriptOverlapCheck {
    let plan: Plan
    let state: RunStateStoredInCluster

    /// Throws if a script might still be running on the computer that executed the run before. The user can instead
    /// confirm that the script has ended.
    ///
    /// The same account on the same computer skips this check. A lock file keeps its scripts from overlapping.
    func requireEndOfOldScripts(on backend: any ClusterBackend, at now: Instant) async throws {
        guard state.user != CurrentUser.name, try LocallyExecutedPlaybookSteps(of: plan.playbook) != nil,
            let step = try StepLeftOnPreviousWorkstation.last(in: state, of: plan, lock: try await backend.lock()),
            now < step.endsBy
        else { return }
        let name = "the step \u{201C}\(step.name)\u{201D}" + (step.node.map { " for \($0)" } ?? "")
        let danger = "\(name) may still be running at \(state.user)"
        guard SecretPrompt.canAsk else {
            throw UserError(
                "\(danger), so nothing was taken over: try again from \(step.endsBy) on, "
                    + "or on a terminal, where you can confirm that it has ended"
            )
        }
        Console.printNote("evenkeel: \(danger), until \(step.endsBy)")
        if ConfirmationPrompt.confirm("It must not run twice at once. Has it ended there?") { return }
        throw CommandError("nothing was taken over: try again from \(step.endsBy) on", code: .interrupted)
    }
}
