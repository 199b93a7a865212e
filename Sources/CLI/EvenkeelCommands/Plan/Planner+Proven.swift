import ClusterModel
import Planning
import Support

extension Planner {
    /// The plan if it passes the proof, or else the last draft that does.
    ///
    /// - Throws: ``Ports/Objection`` if no draft passes.
    func proven(_ plan: Plan, on cluster: Cluster) throws -> Plan {
        switch prove(plan, by: PlanVerifier(cluster: cluster, policy: plan.policy, request: plan.request)) {
        case .proven: return plan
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
