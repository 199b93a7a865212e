import ClusterModel
import Foundation
import Support

extension SiteAgent {
    /// An order may bring the program that is to carry it out. That one takes the order then, by its own rules.
    ///
    /// - Returns: whether another program is in use now.
    /// - Throws: ``OrderRefusal`` for a program that does not report.
    func bringProgram(of found: VerifiedAgentOrder, _ record: inout AgentState) async throws -> Bool {
        guard found.order.action == .run, let file = found.order.program, !program.isInUse(file) else { return false }
        guard let bundle = found.incoming.bundle else { throw Self.lacksProgram }
        try await bundle.get().unpack([(file, program.place(of: file.sha256))])
        // The new program reads what was refused until now.
        try record.write(to: recordFile)
        do { try await renew(by: file, of: found.order, &record) } catch let error as UserError {
            throw AgentOrderRejectedError("\(error)")
        }
        return true
    }

    static let lacksProgram = AgentOrderRejectedError("comes without its program: carry it in a bundle", isForNow: true)

    /// Tries a new program, and uses it once it has reported. Until then the old one stays, so there is no way back to need.
    ///
    /// - Throws: ``Ports/Objection`` where the old one stays.
    func renew(by file: AgentOrderAttachment, of order: Order, _ record: inout AgentState) async throws {
        let program = self.program
        // Killed after the switch.
        if program.renewal.current == file.sha256 { return }
        let place = program.place(of: file.sha256)
        let limit = Duration.seconds(order.trialSeconds ?? Order.usualTrialSeconds)
        let before = record.report
        do {
            try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: place)
            let release = try await within(limit) { try await program.run(["--version"], of: place) }
            if let failure = release?.failure { throw UserError("the new program does not start: \(failure)") }
            let words = program.arguments.filter { $0 != "--once" } + ["--once", "--trial"]
            let trial = try await within(limit) { try await program.run(words, of: place) }
            // It has written into the record.
            record = try AgentState.read(from: recordFile)
            if let failure = trial?.failure { throw UserError("the new program failed: \(failure)") }
            guard release != nil, trial != nil, record.report > before else {
                throw UserError("the new program did not report within \(limit.components.seconds) s")
            }
        } catch let error where !(error is CancellationError) {
            throw UserError("\(error): the old one stays")
        }
        try program.renewal.use(file.sha256)
        note("evenkeel: the new program is in use")
    }

    /// - Returns: nil where time was up; what was begun is killed then.
    private func within<Value: Sendable>(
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
