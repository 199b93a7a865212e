/// A function that verifies a plan and returns its violations. Tests pass a stricter function than the real verifier,
/// to simulate a bug in the planner.
typealias PlanVerification = @Sendable (PlanVerifier, Plan) -> [PlanViolation]

/// The result of verifying a plan.
package enum PlanVerificationResult: Sendable {
    case verified
    /// The original plan failed verification with this violation. A second search has found a valid plan, which
    /// replaces the original plan.
    case replaced(by: Plan, violation: PlanViolation)
    /// The plan had this violation, and a second search found no valid plan that drains at least one node.
    case refused(PlanViolation)
}

extension Planner {
    /// Checks the result of ``plan()`` with the verifier. If the plan has a violation, searches again and keeps only
    /// candidate plans that pass the verifier.
    ///
    /// ``plan()`` itself does not call the verifier, for two reasons. A correct plan is then verified only once. Also,
    /// tests get the unverified result, and so can detect bugs in the planner.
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
        verifyingPlanner.draftProof = verification
        let other = verifyingPlanner.plan()
        if other.waves.isEmpty || !verification(verifier, other).isEmpty { return .refused(violation) }
        return .replaced(by: other, violation: violation)
    }
}
