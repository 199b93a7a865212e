import ClusterModel
import Foundation
import Orders
import Scheduler
import Support

extension RemoteSiteAgent {
    /// Installs the Evenkeel executable that came with a signed instruction. The new executable then handles the
    /// instruction.
    ///
    /// - Returns: true if the agent has switched to the new executable.
    /// - Throws: ``WorkOrderRejectedError`` if the new executable cannot start and send a report.
    func installProgram(of verified: VerifiedWorkOrder, _ record: inout PersistedAgentState) async throws -> Bool {
        guard verified.order.action == .run, let file = verified.order.program, !updates.isInUse(file) else {
            return false
        }
        guard let bundle = verified.incoming.bundle else { throw Self.missingProgramError }
        try await bundle.fetch().unpack([(file, updates.executablePath(of: file.sha256))])
        // Save the state first, because the new executable builds its report from the state file.
        try record.write(to: recordFile)
        do { try await selfUpdate(by: file, of: verified.order, &record) } catch let error as UserError {
            throw WorkOrderRejectedError("\(error)")
        }
        return true
    }

    static let missingProgramError = WorkOrderRejectedError(
        "the order was delivered without the new binary: deliver it as a bundle that includes the binary",
        isTemporary: true
    )

    /// Tests a new Evenkeel executable, and then switches to it. To pass, it must write a status report. The old
    /// executable stays in use meanwhile, so no rollback is needed.
    ///
    /// - Throws: `UserError` if the test fails.
    func selfUpdate(by file: WorkOrderAttachment, of order: WorkOrder, _ record: inout PersistedAgentState) async throws
    {
        let program = self.program
        // The new executable might already be selected. An earlier agent process might have been killed before it
        // recorded the update.
        if updates.selectedDigest == file.sha256 { return }
        let path = updates.executablePath(of: file.sha256)
        let limit = Duration.seconds(order.trialSeconds ?? WorkOrder.defaultTrialSeconds)
        let before = record.reportNumber
        do {
            try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: path)
            let release = try await time.withTimeout(limit) { try await program.run(["--version"], of: path) }
            if let failure = release?.failure { throw UserError("the new binary failed to start: \(failure)") }
            let arguments = arguments.filter { $0 != "--once" } + ["--once", "--trial"]
            let trial = try await time.withTimeout(limit) { try await program.run(arguments, of: path) }
            // Reload the agent's state, because the new executable has changed the state file.
            record = try PersistedAgentState.read(from: recordFile)
            if let failure = trial?.failure { throw UserError("the new binary failed: \(failure)") }
            guard release != nil, trial != nil, record.reportNumber > before else {
                throw UserError("the new binary did not write a status report within \(limit.components.seconds) s")
            }
        } catch let error where !(error is CancellationError) {
            throw UserError("\(error); keeping the old binary")
        }
        try updates.select(file.sha256)
        note("evenkeel: switched to the new binary")
    }
}
