package import Execution
import Foundation
import Support

/// What frees the pods of a node without its machine, and keeps the record of that.
package protocol DeadMachineActions: HookNotificationSender {
    /// Frees them if the machine is proven off.
    ///
    /// - Returns: what was done, in words.
    /// - Throws: ``Ports/Objection`` that says why nothing was done.
    func releasePods(node: String, offCheck: String) async throws -> String
    /// Nil where there is none yet.
    func loadRecord() async throws -> String?
    func save(record: String) async throws
}

/// Frees pods by this program's own command.
package struct SubprocessDeadMachineActions: DeadMachineActions {
    private let program: AgentCommandRunner
    private let site: any ScheduledMaintenanceContext

    package init(_ program: AgentCommandRunner, _ site: any ScheduledMaintenanceContext) {
        (self.program, self.site) = (program, site)
    }

    package func releasePods(node: String, offCheck: String) async throws -> String {
        let result = try await program.run(["drain", node, "--off-check", offCheck] + program.options)
        // A command that was stopped may have freed some pods.
        try Task.checkCancellation()
        if let failure = result.failure { throw UserError(failure) }
        return result.output.trimmingCharacters(in: .newlines)
    }

    package func loadRecord() async throws -> String? { try await site.record(named: DeadMachineController.recordName) }
    package func save(record: String) async throws {
        try await site.store(record, named: DeadMachineController.recordName)
    }
    package func hooks(for event: String) -> [String] { site.hooks(for: event) }
    package func log(_ text: String) { site.log(text) }

    package func deliver(_ notice: PendingHookNotification, to hook: String) async -> Bool {
        await site.deliver(notice, to: hook)
    }
}
