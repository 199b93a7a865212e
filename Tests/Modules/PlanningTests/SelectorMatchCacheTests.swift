import ClusterModel
import Testing

@testable import PlanModel

struct SelectorMatchCacheTests {
    @Test func `a cached result is reused only for a pod that PDBs treat the same`() {
        let budget = DisruptionBudget(
            id: BudgetID(namespace: "shop", name: "web"),
            selector: LabelSelector(matchLabels: ["app": "web"]),
            rule: .maxUnavailable(.count(0))
        )
        func pod(_ name: String, in namespace: String = "shop", app: String = "web", startsFirst: Bool = false) -> Pod {
            var pod = Pod(id: PodID(namespace: namespace, name: name), labels: ["app": app])
            pod.startsFirst = startsFirst
            return pod
        }
        let pods = [
            pod("web-1"), pod("web-2"), pod("web-3", startsFirst: true), pod("web-4"), pod("web-5", app: "api"),
            pod("web-6"), pod("web-7", in: "test"),
        ]
        var memo = SelectorMatchCache()
        var lookups = 0
        for pod in pods {
            let selecting = memo.selecting(pod) { pod in
                lookups += 1
                return budget.selects(pod) ? [0] : []
            }
            #expect(selecting.isEmpty != budget.selects(pod), "\(pod.id)")
        }
        #expect(lookups == pods.count - 1)
    }
}
