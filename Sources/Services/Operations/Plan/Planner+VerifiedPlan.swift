import ClusterModel
import PlanModel
import Planning
import Support
import Verifier

extension Planner {
    /// Returns the plan if `PlanVerifier` finds it safe. Otherwise falls back to the latest safe plan from the
    /// planner's search, or throws.
    func verified(_ plan: Plan, on cluster: Cluster, in context: OperationContext) throws -> Plan {
        switch verify(plan, by: PlanVerifier(cluster: cluster, policy: plan.policy, request: plan.request)) {
        case .verified: return plan
        case .replaced(let other, let violation):
            context.note(
                """
                falling back to an earlier, verified plan, because the optimized plan failed verification: \
                \(violation)
                """
            )
            return other
        case .refused(let violation):
            throw UserError("the plan failed verification and was discarded: \(violation)")
        }
    }
}
