package import PlanModel
package import Verifier

/// A function that verifies a plan and returns its violations. Tests pass a stricter function than the real verifier,
/// to simulate a bug in the planner.
typealias PlanVerification = @Sendable (PlanVerifier, Plan) -> [PlanViolation]

/// The result of verifying a plan.
package enum PlanVerificationResult: Sendable {
    case verified
    /// The original plan failed verification with this violation. A second search has found a valid plan, which
    /// replaces the original plan.
    case replaced(by: Plan, violation: PlanViolation)
    /// The plan has this violation, and no replacement was found. A replacement must be valid and drain at least one
    /// node.
    case refused(PlanViolation)
}

extension Planner {
    /// Verifies the plan. If it has a violation, searches again for a plan that passes.
    ///
    /// This is separate from ``plan()``, so that a correct plan is verified only once, and so that tests can see the
    /// planner's bugs.
    package func verify(_ plan: Plan, by verifier: PlanVerifier) -> PlanVerificationResult {
        verify(plan, by: verifier) { $0.violations(of: $1) }
    }

    func verify(
        _ plan: Plan,
        by verifier: PlanVerifier,
        verification: @escaping PlanVerification
    ) -> PlanVerificationResult {
        guard let violation = verification(verifier, plan).first else { return .verified }
        var verifyingPlanner = self
        verifyingPlanner.candidateVerification = verification
        let other = verifyingPlanner.plan()
        if other.waves.isEmpty || !verification(verifier, other).isEmpty { return .refused(violation) }
        return .replaced(by: other, violation: violation)
    }
}
