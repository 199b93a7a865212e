package import Execution
import Foundation
import Support

/// The side effects that `DeadMachineController` needs. One is to remove the pods from a powered-off node, so that they
/// start on other nodes. The other is to store the controller's state.
package protocol DeadMachineOperations: HookNotificationSender {
    /// Removes the pods from a dead node, so that they can start on other nodes. Does so only if the command `offCheck`
    /// confirms that the node is powered off.
    ///
    /// - Returns: a description of what was done.
    /// - Throws: `UserError` with the reason why nothing was done.
    func releasePods(node: String, offCheck: String) async throws -> String
    /// The stored state of `DeadMachineController`, as JSON. Nil if none is stored yet.
    func loadRecord() async throws -> String?
    func save(record: String) async throws
}

/// Removes the pods from a powered-off node by running `evenkeel drain` as a child process.
package struct DefaultDeadMachineOperations: DeadMachineOperations {
    private let program: EvenkeelSubprocessRunner
    private let context: any ScheduledMaintenanceContext

    package init(_ program: EvenkeelSubprocessRunner, _ context: any ScheduledMaintenanceContext) {
        (self.program, self.context) = (program, context)
    }

    package func releasePods(node: String, offCheck: String) async throws -> String {
        let result = try await program.run(["drain", node, "--off-check", offCheck] + program.options)
        // If the task was cancelled, throw `CancellationError` instead of an ordinary error. To the caller, an ordinary
        // error means that nothing was done. But a cancelled drain may already have removed some pods.
        try Task.checkCancellation()
        if let failure = result.failure { throw UserError(failure) }
        return result.output.trimmingCharacters(in: .newlines)
    }

    package func loadRecord() async throws -> String? {
        try await context.record(named: DeadMachineController.recordName)
    }
    package func save(record: String) async throws {
        try await context.store(record, named: DeadMachineController.recordName)
    }
    package func hooks(for event: String) -> [String] { context.hooks(for: event) }
    package func log(_ text: String) { context.log(text) }

    package func deliver(_ notice: PendingHookNotification, to hook: String) async -> Bool {
        await context.deliver(notice, to: hook)
    }
}
