import ClusterModel
import Planning
import Support

extension Planner {
    /// Checks the plan with `PlanVerifier`, and returns the plan if it is safe. Otherwise checks the earlier plans from
    /// the planner's search, and returns the latest safe one.
    ///
    /// - Throws: ``UserError`` if none of these plans passes the check.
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
