import ClusterModel
import Foundation
import Support

extension SiteAgent {
    /// An order may bring the program that is to carry it out. That one takes the order then, by its own rules.
    ///
    /// - Returns: whether another program is in use now.
    /// - Throws: ``OrderRefusal`` for a program that does not report.
    func installProgram(of verified: VerifiedAgentOrder, _ record: inout AgentState) async throws -> Bool {
        guard verified.order.action == .run, let file = verified.order.program, !program.isInUse(file) else {
            return false
        }
        guard let bundle = verified.incoming.bundle else { throw Self.missingProgramError }
        try await bundle.fetch().unpack([(file, program.executablePath(of: file.sha256))])
        // The new program reads what was refused until now.
        try record.write(to: recordFile)
        do { try await selfUpdate(by: file, of: verified.order, &record) } catch let error as UserError {
            throw AgentOrderRejectedError("\(error)")
        }
        return true
    }

    static let missingProgramError = AgentOrderRejectedError(
        "comes without its program: carry it in a bundle",
        isTemporary: true
    )

    /// Tries a new program, and uses it once it has reported. Until then the old one stays, so there is no way back to need.
    ///
    /// - Throws: ``Ports/Objection`` where the old one stays.
    func selfUpdate(by file: AgentOrderAttachment, of order: Order, _ record: inout AgentState) async throws {
        let program = self.program
        // Killed after the switch.
        if program.selfUpdate.selectedDigest == file.sha256 { return }
        let path = program.executablePath(of: file.sha256)
        let limit = Duration.seconds(order.trialSeconds ?? Order.defaultTrialSeconds)
        let before = record.reportNumber
        do {
            try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: path)
            let release = try await withTimeout(limit) { try await program.run(["--version"], of: path) }
            if let failure = release?.failure { throw UserError("the new program does not start: \(failure)") }
            let arguments = program.arguments.filter { $0 != "--once" } + ["--once", "--trial"]
            let trial = try await withTimeout(limit) { try await program.run(arguments, of: path) }
            // It has written into the record.
            record = try AgentState.read(from: recordFile)
            if let failure = trial?.failure { throw UserError("the new program failed: \(failure)") }
            guard release != nil, trial != nil, record.reportNumber > before else {
                throw UserError("the new program did not report within \(limit.components.seconds) s")
            }
        } catch let error where !(error is CancellationError) {
            throw UserError("\(error): the old one stays")
        }
        try program.selfUpdate.select(file.sha256)
        note("evenkeel: the new program is in use")
    }

    /// - Returns: nil where time was up; what was begun is killed then.
    private func withTimeout<Value: Sendable>(
        _ limit: Duration,
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value? {
        let time = time
        return try await withThrowingTaskGroup(of: Value?.self) { group in
            defer { group.cancelAll() }
            group.addTask { try await work() }
            group.addTask {
                try await time.sleep(until: time.now + limit)
                return nil
            }
            return try await group.next() ?? nil
        }
    }
}
