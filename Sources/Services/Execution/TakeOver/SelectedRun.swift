package import Planning
package import Rollout
import Support

/// The run that a command is about: a new one, or the last one of the journal.
package struct SelectedRun: Sendable {
    package var record: RunRecord
    package var plan: Plan
    /// No process has taken it up before.
    package var isNew = false
    /// Nothing is left to do.
    package var isOver = false

    private init(_ record: RunRecord, _ plan: Plan, isNew: Bool = false, isOver: Bool = false) {
        (self.record, self.plan, self.isNew, self.isOver) = (record, plan, isNew, isOver)
    }

    /// Goes on with the last run, or gives it up.
    ///
    /// - Parameter note: told what is gone on with.
    /// - Throws: ``Ports/Objection`` where there is nothing to go on with.
    package init(resuming last: LastRun?, note: (String) -> Void) throws {
        guard let last else {
            throw UserError(
                "no run was begun here: begin one with `evenkeel run PLAN`, "
                    + "or take over the one that is kept in the cluster with `evenkeel resume --from-cluster`"
            )
        }
        if last.isOver {
            let end = last.isAborted ? "was aborted" : "has come to its end"
            throw UserError("\(last.record.id) \(end): there is nothing to resume or to abort")
        }
        var plan = try LoadedPlan(of: last.record).plan
        plan.playbook?.inputs.merge(last.inputs) { _, used in used }
        note("continues \(last.record.id), which began at \(last.record.startedAt)")
        self.init(last.record, plan)
    }

    /// Carries a plan out: as a new run, or as the last one where that has the same plan.
    ///
    /// - Parameters:
    ///   - wayOn: the commands that go on with the last run and that give it up, each as it must be typed.
    ///   - new: makes the record of a new run.
    /// - Throws: ``Ports/Objection`` where the last run, of another plan, has not come to its end.
    package init(
        executing source: LoadedPlan,
        after last: LastRun?,
        commands: (resume: String, abort: String),
        new: () -> RunRecord,
        note: (String) -> Void
    ) throws {
        guard let last, !last.isAborted, !(last.isOver && last.record.plan != source.text) else {
            self.init(new(), source.plan, isNew: true)
            return
        }
        let id = last.record.id
        guard last.record.plan == source.text else {
            throw UserError(
                "\(id), of another plan, has not come to its end: continue with `\(commands.resume)`, "
                    + "or give it up with `\(commands.abort)`, before this plan begins"
            )
        }
        note(
            last.isOver
                ? "\(id) has carried this plan out: plan again for another round"
                : "continues \(id), which began at \(last.record.startedAt)"
        )
        self.init(last.record, source.plan, isOver: last.isOver)
    }
}
