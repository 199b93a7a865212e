/// Returns what the verifier has against a plan. Tests use a stricter one in place of a fault of the planner.
typealias PlanProof = @Sendable (PlanVerifier, Plan) -> [BrokenClaim]

/// The result of proving a plan.
package enum ProofOutcome: Sendable {
    case proven
    /// The plan broke this claim. The last draft that passes the proof takes its place.
    case replaced(by: Plan, broken: BrokenClaim)
    /// The plan broke this claim, and no draft with any node passes the proof.
    case refused(BrokenClaim)
}

extension CampaignPlanner {
    /// Proves the result of ``plan()``. If it fails, searches again and keeps only drafts that pass the proof.
    ///
    /// ``plan()`` itself proves nothing. So a sound plan costs one proof, and tests of the planner see its faults.
    package func prove(_ plan: Plan, by verifier: PlanVerifier) -> ProofOutcome {
        prove(plan, by: verifier) { $0.brokenClaims(of: $1) }
    }

    func prove(_ plan: Plan, by verifier: PlanVerifier, proof: @escaping PlanProof) -> ProofOutcome {
        guard let claim = proof(verifier, plan).first else { return .proven }
        var careful = self
        careful.draftProof = proof
        let other = careful.plan()
        if other.waves.isEmpty || !proof(verifier, other).isEmpty { return .refused(claim) }
        return .replaced(by: other, broken: claim)
    }
}
