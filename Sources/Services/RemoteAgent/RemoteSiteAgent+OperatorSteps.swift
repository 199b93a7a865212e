import Config
import Execution
import Planning
import Support

/// Keeps orders from running code on the agent's computer, unless its own settings allow that.
extension RemoteSiteAgent {
    /// Checks the plan of an order, before the order brings any file or program.
    ///
    /// A plan that cannot be read passes here, because it may be for the program in the order. `evenkeel run` checks it
    /// again.
    func requirePermissionForOperatorSteps(in order: WorkOrder) throws {
        guard order.action == .run, let text = order.plan else { return }
        try requirePermission { try PlanWithFileText(text: text, named: "its plan").plan.playbook }
    }

    /// Checks the playbooks of a standing order. They are read with their includes, as `evenkeel plan` will read them.
    func requirePermissionForOperatorSteps(in entries: [ScheduledMaintenanceSettings]) throws {
        for entry in entries {
            try requirePermission {
                let file = try PlaybookFile(inSettings: entry.playbook)
                return EmbeddedPlaybook(file: file.name, text: file.text)
            }
        }
    }

    private func requirePermission(for playbook: () throws -> EmbeddedPlaybook?) throws {
        guard let steps = tryOrLog({ try OperatorStepList(of: playbook()) }) else { return }
        do { try steps.requirePermission(maintenance.settings().allowOperatorSteps, from: "the order") } catch {
            // The site can still allow the steps, and the same order then works.
            throw WorkOrderRejectedError("\(error)", isTemporary: true)
        }
    }
}
