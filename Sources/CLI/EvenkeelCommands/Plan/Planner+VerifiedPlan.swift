import ClusterModel
import Planning
import Support

extension Planner {
    /// Returns the plan if the verifier accepts it. Otherwise returns the latest earlier draft of the plan that the
    /// verifier accepts.
    ///
    /// - Throws: ``UserError`` if the verifier accepts no draft.
    func verified(_ plan: Plan, on cluster: Cluster) throws -> Plan {
        switch verify(plan, by: PlanVerifier(cluster: cluster, policy: plan.policy, request: plan.request)) {
        case .verified: return plan
        case .replaced(let other, let violation):
            Console.printNote(
                "evenkeel: the best plan found did not pass verification, so an earlier, verified one is used: \(violation)"
            )
            return other
        case .refused(let violation):
            throw UserError("the plan did not pass its own proof, so none is given: \(violation)")
        }
    }
}
