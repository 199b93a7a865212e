import ClusterModel
import Testing

@testable import PlanModel
@testable import Planning
@testable import Verifier

/// Tests the fallback after the verifier rejects the best draft. A stricter verifier simulates a bug in the search.
struct ProofFallbackTests {
    /// In the first drafts, the PDB puts the nodes into separate waves. A later step of the search merges these waves.
    private let cluster = Cluster.with(nodes: 4) {
        $0.addWorkload("web", on: ["w-1", "w-2"])
        $0.addBudget("web", app: "web", .maxUnavailable(.count(1)))
    }
    private let policy = MaintenancePolicy(maxOut: .count(2))
    private let campaign = PlanRequest(purpose: .maintenance, nodeNames: ["w-1", "w-2"])
    private static let sampleViolation = PlanViolation.wave(.noCanary, wave: 1)

    private func outcome(refusing isRefused: @escaping @Sendable (Wave) -> Bool) -> PlanVerificationResult {
        let planner = Planner(
            cluster: cluster,
            policy: policy,
            request: campaign,
            createdAt: Instant(milliseconds: 0)
        )
        let verifier = PlanVerifier(cluster: cluster, policy: policy, request: campaign)
        return planner.verify(planner.plan(), by: verifier) { verifier, plan in
            verifier.violations(of: plan) + (plan.waves.contains(where: isRefused) ? [Self.sampleViolation] : [])
        }
    }

    @Test func `the last valid draft replaces a better draft that fails verification`() {
        guard case .replaced(let plan, let claim) = outcome(refusing: { $0.nodes.count > 1 }) else {
            Issue.record("no earlier draft was given")
            return
        }
        #expect(claim == Self.sampleViolation)
        #expect(plan.waves.map(\.nodes.count) == [1, 1] && plan.obstacles.isEmpty)
        #expect(plan.violations(on: cluster).isEmpty)
    }

    @Test func `a valid plan is kept, and there is no plan if no draft is valid`() {
        if case .verified = outcome(refusing: { _ in false }) {} else { Issue.record("a sound plan was not kept") }
        if case .refused = outcome(refusing: { _ in true }) {} else { Issue.record("an unproven plan was given") }
    }
}
