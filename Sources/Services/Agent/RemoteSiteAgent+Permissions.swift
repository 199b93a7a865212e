import ClusterModel
import Config
import Execution
import NodeAPI
import Operations
import Orders
import PlanModel
import Scheduler
import Support

/// Enforces what the site's settings allow an order to run and to read on the agent's computer.
extension RemoteSiteAgent {
    /// Checks the plan in a signed instruction, before any attached file or executable is installed.
    ///
    /// An unreadable plan passes, because it might need the attached Evenkeel version. `evenkeel run` checks the plan
    /// again.
    func requirePermissions(for order: WorkOrder) throws {
        // The program that a run has brought along checks that order again.
        let isInstalled = order.action == .run && order.program.map(updates.isInUse) == true
        if order.newProgram != nil, !isInstalled, try !maintenance.settings().remoteAgent.allowsPrograms {
            throw WorkOrderRejectedError(SiteLimits.programRefusal, isTemporary: true)
        }
        if order.action == .run { try requirePermission(for: order.runPlaybook) }
    }

    /// Throws if a scheduled playbook would run steps on the local computer without permission. Included files are
    /// checked too, because `evenkeel plan` will load them.
    func requirePermissionForOperatorSteps(in entries: [ScheduledMaintenanceSettings]) throws {
        for entry in entries {
            try requirePermission {
                let file = try PlaybookFile(inSettings: entry.playbook)
                return PlaybookStoredInPlan(file: file.name, text: file.text)
            }
        }
    }

    private func requirePermission(for playbook: () throws -> PlaybookStoredInPlan?) throws {
        guard let steps = tryOrLog({ try LocallyExecutedPlaybookSteps(of: playbook()) }) else { return }
        do { try steps.requirePermission(maintenance.settings().allowOperatorSteps, from: "the order") } catch {
            // The rejection is temporary: the site can allow these steps in its settings later.
            throw WorkOrderRejectedError("\(error)", isTemporary: true)
        }
    }

    /// Refuses an order before it begins. The run checks each file again when it reads it.
    func requirePermission(toUpload paths: [String]) throws {
        let file = maintenance.operations.access.settingsFileName
        let rules = OrderUploadRules(try maintenance.settings(), file: file, state: program.stateFolder)
        if let refusal = paths.compactMap(rules.refusal).first {
            throw WorkOrderRejectedError(refusal, isTemporary: true)
        }
    }
}
