/// Returns what the verifier has against a plan. Tests use a stricter one in place of a fault of the planner.
typealias PlanVerification = @Sendable (PlanVerifier, Plan) -> [PlanViolation]

/// The result of proving a plan.
package enum PlanVerificationResult: Sendable {
    case proven
    /// The plan broke this claim. The last draft that passes the proof takes its place.
    case replaced(by: Plan, broken: PlanViolation)
    /// The plan broke this claim, and no draft with any node passes the proof.
    case refused(PlanViolation)
}

extension Planner {
    /// Proves the result of ``plan()``. If it fails, searches again and keeps only drafts that pass the proof.
    ///
    /// ``plan()`` itself proves nothing. So a sound plan costs one proof, and tests of the planner see its faults.
    package func prove(_ plan: Plan, by verifier: PlanVerifier) -> PlanVerificationResult {
        prove(plan, by: verifier) { $0.violations(of: $1) }
    }

    func prove(_ plan: Plan, by verifier: PlanVerifier, proof: @escaping PlanVerification) -> PlanVerificationResult {
        guard let violation = proof(verifier, plan).first else { return .proven }
        var verifyingPlanner = self
        verifyingPlanner.draftProof = proof
        let other = verifyingPlanner.plan()
        if other.waves.isEmpty || !proof(verifier, other).isEmpty { return .refused(violation) }
        return .replaced(by: other, broken: violation)
    }
}
