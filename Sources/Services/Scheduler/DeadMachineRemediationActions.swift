package import Execution
import Foundation
import Support

/// The side effects of `DeadMachineController`: removing pods, and storing its state.
package protocol DeadMachineRemediationActions: HookNotificationSender {
    /// Removes the pods from a dead node if the command `offCheck` confirms that it is powered off.
    ///
    /// - Returns: a description of what was done.
    /// - Throws: `UserError` with the reason why nothing was done.
    func removePods(node: String, offCheck: String) async throws -> String
    /// The stored state of `DeadMachineController`, as JSON. Nil if none is stored yet.
    func loadRecord() async throws -> String?
    func save(record: String) async throws
}

/// Removes the pods from a powered-off node by running `evenkeel drain` as a child process.
package struct DeadMachineDrainLauncher: DeadMachineRemediationActions {
    private let program: EvenkeelSubprocessRunner
    private let context: any ScheduledMaintenanceDataStore

    package init(_ program: EvenkeelSubprocessRunner, _ context: any ScheduledMaintenanceDataStore) {
        (self.program, self.context) = (program, context)
    }

    package func removePods(node: String, offCheck: String) async throws -> String {
        let result = try await program.run(["drain", node, "--off-check", offCheck] + program.options)
        // A cancelled drain might have removed some pods. Throw `CancellationError`, because any other error means that
        // nothing was done.
        try Task.checkCancellation()
        if let failure = result.failure { throw UserError(failure) }
        return result.output.trimmingCharacters(in: .newlines)
    }

    package func loadRecord() async throws -> String? {
        try await context.readStateFile(named: DeadMachineController.recordName)
    }
    package func save(record: String) async throws {
        try await context.writeStateFile(record, named: DeadMachineController.recordName)
    }
    package func hooks(for event: String) -> [String] { context.hooks(for: event) }
    package func log(_ text: String) { context.log(text) }

    package func deliver(_ notice: PendingHookNotification, to hook: String) async -> Bool {
        await context.deliver(notice, to: hook)
    }
}
