import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

struct VerifierBudgetTests {
    /// The allowed disruptions for a workload with five pods on one node. The first `down` pods are not Ready.
    private func disruptionsAllowed(
        _ rule: DisruptionBudget.Rule?,
        down: Int = 0,
        unhealthy: DisruptionBudget.UnhealthyPodEvictionPolicy = .ifHealthyBudget,
        replicas: Int = 5,
        default defaultBudget: CountOrPercent? = nil
    ) -> PlanVerifier.DisruptionBudgetCalculator {
        let cluster = Cluster.with(nodes: 2) { builder in
            builder.addWorkload("web", on: Array(repeating: "w-1", count: 5), replicas: replicas)
            if let rule { builder.addBudget("web", app: "web", rule, unhealthy: unhealthy) }
            for number in 0..<down { builder["web-\(number + 1)"].ready = false }
        }
        return PlanVerifier.DisruptionBudgetCalculator(cluster: cluster, defaultBudget: defaultBudget)
    }

    @Test(arguments: [
        (DisruptionBudget.Rule.minAvailable(.count(3)), 5, 0, 2), (.minAvailable(.count(3)), 5, 1, 1),
        (.minAvailable(.count(3)), 5, 2, 0), (.minAvailable(.count(3)), 5, 3, 0),
        (.minAvailable(.percent(50)), 5, 0, 2),
        (.minAvailable(.percent(41)), 5, 0, 2), (.minAvailable(.percent(100)), 5, 0, 0),
        (.maxUnavailable(.count(2)), 5, 0, 2), (.maxUnavailable(.percent(30)), 5, 0, 2),
        (.maxUnavailable(.percent(30)), 5, 1, 1), (.maxUnavailable(.count(0)), 5, 0, 0),
        (.maxUnavailable(.count(9)), 5, 1, 3), (.maxUnavailable(.count(1)), 6, 0, 0),
    ])
    func `a budget allows what the disruption controller would, but not the last healthy pod`(
        rule: DisruptionBudget.Rule,
        replicas: Int,
        down: Int,
        allowed: Int
    ) {
        #expect(disruptionsAllowed(rule, down: down, replicas: replicas).limits.map(\.allowed) == [allowed])
    }

    @Test(arguments: [
        (CountOrPercent.count(2), 5, 0, 2), (.count(2), 5, 1, 1), (.percent(30), 5, 0, 2), (.count(0), 5, 0, 0),
        (.count(2), 6, 0, 1),
        // With a few unready pods, one healthy pod may go as long as another stays. Missing pods do not get this
        // exception.
        (.count(1), 5, 2, 1), (.count(2), 5, 3, 0), (.count(0), 5, 3, 0), (.count(2), 7, 0, 0),
    ])
    func `a workload without a budget gets the default`(budget: CountOrPercent, replicas: Int, down: Int, allowed: Int)
    {
        let limits = disruptionsAllowed(nil, down: down, replicas: replicas, default: budget).limits
        #expect(limits.map(\.allowed) == [allowed])
        #expect(limits.map(\.isDefault) == [true])
        #expect(disruptionsAllowed(nil, down: down, replicas: replicas).limits.isEmpty, "without a default")
    }

    /// Checks whether the unready pod `web-1` counts against its PDB.
    @Test(arguments: [
        (DisruptionBudget.UnhealthyPodEvictionPolicy.alwaysAllow, DisruptionBudget.Rule.minAvailable(.count(5)), false),
        (.ifHealthyBudget, .minAvailable(.count(4)), false), (.ifHealthyBudget, .minAvailable(.count(5)), true),
        (.ifHealthyBudget, .minAvailable(.count(0)), true),
    ])
    func `an unready pod is counted as the eviction API does`(
        policy: DisruptionBudget.UnhealthyPodEvictionPolicy,
        rule: DisruptionBudget.Rule,
        counted: Bool
    ) {
        let eviction = disruptionsAllowed(rule, down: 1, unhealthy: policy).applicableLimits(for: 0)
        if case .counted = eviction { #expect(counted) } else { #expect(!counted) }
    }

    @Test func `a budget with any selector finds its pods`() {
        func budget(_ selector: LabelSelector?, in namespace: String = "shop") -> DisruptionBudget {
            let id = PodID(namespace: namespace, name: "budget")
            return DisruptionBudget(id: id, selector: selector, rule: .minAvailable(.count(0)))
        }
        let cluster = Cluster.with(nodes: 1) { builder in
            builder.addWorkload("web", on: ["w-1"])
            builder.addWorkload("api", on: ["w-1", "w-1"])
            let api = LabelSelector(text: "app in (api)")
            builder.budgets = [budget(LabelSelector()), budget(nil), budget(LabelSelector(), in: "other"), budget(api)]
        }
        let limits = PlanVerifier.DisruptionBudgetCalculator(cluster: cluster, defaultBudget: .count(1)).limits
        #expect(limits.map(\.allowed) == [0, 3, 0, 1])
    }
}
