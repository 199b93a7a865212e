/// A function that returns the violations of a plan. Tests pass a stricter one to simulate a planner bug.
typealias PlanVerification = @Sendable (PlanVerifier, Plan) -> [PlanViolation]

/// The result of verifying a plan.
package enum PlanVerificationResult: Sendable {
    case verified
    /// The original plan had the violation `broken`. It is replaced by a plan from a second search, which passes
    /// verification.
    case replaced(by: Plan, violation: PlanViolation)
    /// The plan had this violation, and a second search found no valid plan that drains at least one node.
    case refused(PlanViolation)
}

extension Planner {
    /// Checks the result of ``plan()`` with the verifier. If the plan has a violation, searches again and keeps only
    /// candidate plans that pass the verifier.
    ///
    /// ``plan()`` itself does not call the verifier. So a correct plan is verified only once, and tests can see the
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
        verifyingPlanner.draftProof = verification
        let other = verifyingPlanner.plan()
        if other.waves.isEmpty || !verification(verifier, other).isEmpty { return .refused(violation) }
        return .replaced(by: other, violation: violation)
    }
}
