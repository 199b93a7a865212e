package import PlanModel
package import Rollout
import Support

/// The run that a command executes: a new one, or the last one in the journal.
package struct NewOrResumedRun: Sendable {
    package var record: RunMetadata
    /// For a resumed run, its playbook has the inputs of the last session.
    package var plan: Plan
    /// The playbook with only the inputs of the plan file, so that its digest is the one that `plan show` prints.
    private var plannedPlaybook: PlaybookStoredInPlan?
    /// True if no process has started the run before.
    package var isNew = false
    /// True if the run has already ended.
    package var isOver = false

    private init(_ record: RunMetadata, _ plan: Plan, isNew: Bool = false, isOver: Bool = false) {
        (self.record, self.plan, self.isNew, self.isOver) = (record, plan, isNew, isOver)
        plannedPlaybook = plan.playbook
    }

    /// The plan for the copy in the cluster. The inputs of each session are in the run's events.
    package var planWithPlannedInputs: Plan {
        var planned = plan
        planned.playbook = plannedPlaybook
        return planned
    }

    /// Selects the last run, to resume or abort it.
    ///
    /// - Parameter note: receives a message that names the run.
    /// - Throws: ``UserError`` if there is no unfinished run.
    package init(resuming last: LatestLocalRunRecord?, aborts: Bool = false, note: (String) -> Void) throws {
        guard let last else {
            throw UserError(
                "no local run found: start one with `evenkeel run PLAN`, or take over a run stored in the cluster "
                    + "with `evenkeel resume --from-cluster`"
            )
        }
        if last.isOver {
            let end = last.isAborted ? "was aborted" : "has ended"
            throw UserError("\(last.record.id) \(end): nothing to resume or abort")
        }
        self.init(last.record, try ParsedPlanWithRawJSON(of: last.record).plan)
        plan.playbook?.inputs.merge(last.inputs) { _, used in used }
        note("\(aborts ? "aborting" : "resuming") \(last.record.id), started at \(last.record.startedAt)")
    }

    /// Selects the last run if it has the same plan, and otherwise creates a new run.
    ///
    /// - Parameter commands: the resume and abort commands to suggest in the error.
    /// - Throws: ``UserError`` if the last run has another plan and is unfinished.
    package init(
        executing source: ParsedPlanWithRawJSON,
        after last: LatestLocalRunRecord?,
        commands: (resume: String, abort: String),
        new: () -> RunMetadata,
        note: (String) -> Void
    ) throws {
        guard let last, !last.isAborted, !(last.isOver && last.record.plan != source.text) else {
            self.init(new(), source.plan, isNew: true)
            return
        }
        let id = last.record.id
        guard last.record.plan == source.text else {
            throw UserError(
                "\(id) (from another plan) is unfinished: resume it with `\(commands.resume)`, or abort it with `\(commands.abort)`, "
                    + "before running this plan"
            )
        }
        note(
            last.isOver
                ? "\(id) already completed this plan: create a new plan to repeat the maintenance"
                : "resuming \(id), started at \(last.record.startedAt)"
        )
        self.init(last.record, source.plan, isOver: last.isOver)
    }
}
