import NodeAPI
import Rollout

/// Observes a node after its steps. The node stays cordoned until the check's ``Verdict`` has no finding.
protocol ReturnCheck: RunPart {
    associatedtype Verdict: ReturnVerdict

    /// Nil if the check does not apply to this machine.
    func observe(_ job: NodePlaybookSteps) async throws -> Verdict.Facts?

    /// Called when the node has passed all checks.
    func finish(_ job: NodePlaybookSteps, after facts: Verdict.Facts) async throws
}

extension ReturnCheck {
    func finish(_ job: NodePlaybookSteps, after facts: Verdict.Facts) {}

    /// Returns the verdict on what the check observes now, and the work that follows if the node passes.
    func examine(
        _ job: NodePlaybookSteps
    ) async throws -> (findings: NodeFindings, finish: @Sendable () async throws -> Void)? {
        guard let facts = try await observe(job) else { return nil }
        let findings = try Verdict.findings(from: facts, on: job.target.node, in: run)
        return (findings, { try await self.finish(job, after: facts) })
    }
}
