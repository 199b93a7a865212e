import ClusterModel
import PlanModel

/// Judges what one check has observed on a node after its steps. Its outer half is a `ReturnCheck`.
package protocol ReturnVerdict {
    associatedtype Facts: Sendable

    /// - Throws: if the facts allow no verdict yet, and no waiver could change that.
    static func findings(from facts: Facts, on node: String, in run: RunView) throws(FailedAttempt) -> NodeFindings
}

/// What the checks have found on a node after its steps.
package struct NodeFindings: Sendable {
    var changes: [MachineChange] = []
    var losses: [MachineComparison.Loss] = []
    /// What would make the next boot fail.
    var startProblems: [MachineComparison.Loss] = []
    /// The result if the machine could not be asked. The waiver of a lost login accepts it.
    var loginFailure: FailedAttempt?

    package init() {}

    init(losses: [MachineComparison.Loss], changes: [MachineChange] = []) {
        (self.losses, self.changes) = (losses, changes)
    }

    package mutating func add(_ other: NodeFindings) {
        changes += other.changes
        losses += other.losses
        startProblems += other.startProblems
        loginFailure = loginFailure ?? other.loginFailure
    }

    /// The findings that the user has accepted.
    package func waivedFindings(on node: String, by waivers: MachineWaivers) -> [String] {
        ((loginFailure == nil ? [] : [Self.loginCode]) + (losses + startProblems).map(\.code))
            .filter { waivers.waiver(of: $0, on: node) != nil }
    }

    /// Throws unless the user has accepted all that was found.
    package func requireNoLoss(on node: String, waivers: MachineWaivers) throws(FailedAttempt) {
        if let loginFailure, waivers.waiver(of: Self.loginCode, on: node) == nil { throw loginFailure }
        let losses = losses.filter { waivers.waiver(of: $0.code, on: node) == nil }
        let problems = startProblems.filter { waivers.waiver(of: $0.code, on: node) == nil }
        guard let first = losses.first ?? problems.first else { return }
        let fix: LocalizableMessage =
            "if this is intended, add a waiver for `machine-check \(first.code)` to policy.waivers"
        let reason: LocalizableMessage =
            losses.isEmpty
            ? """
            maintenance left a latent problem (\(LocalizableMessage.list(problems.map(\.text), limit: 3))); \
            \(fix)
            """
            : """
            the machine lost \(LocalizableMessage.list(losses.map(\.text), limit: 20)) during maintenance; \(fix)
            """
        throw FailedAttempt(.loss, reason, changes: changes)
    }

    /// The result of another check that has failed, with the changes that these have found.
    package func failure(_ attempt: FailedAttempt) -> FailedAttempt {
        FailedAttempt(attempt.kind, attempt.reason, timeout: attempt.timeout, changes: changes)
    }

    package func event(forPassed node: String) -> RunEvent {
        .machineCompared(node: node, changes: changes, hasPassed: true)
    }

    private static let loginCode = "lost/login"
}
