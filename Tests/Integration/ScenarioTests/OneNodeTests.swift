import ClusterModel
import PlanModel
import Simulation
import Testing

/// Tests plans for a cluster of one node, where all pods are down together.
struct OneNodeTests {
    @Test(arguments: OneNodeCases.budgets)
    func `a PDB on the only node is broken only with a waiver`(_ example: PlanCase) throws { try example.check() }

    @Test(arguments: OneNodeCases.webhooks)
    func `the only node is not drained if a webhook would keep it down`(_ example: PlanCase) throws {
        try example.check()
    }
}

private enum OneNodeCases {
    static let three = ["w-1", "w-1", "w-1"]
    static let web = TestCluster(workers: 1).workload("shop/web", on: three).budget("shop/web", ["maxUnavailable": 1])
    static let shop = web.workload("shop/db", on: three, of: "StatefulSet").budget("shop/db", ["minAvailable": 3])
    static let single = TestCluster(workers: 1).workload("shop/web", on: ["w-1"])
        .budget("shop/web", ["minAvailable": 1])

    @PlanCases static var budgets: [PlanCase] {
        PlanCase("each PDB is one obstacle, and names its waiver")
            .given(shop).takes([]).obstacles([.oneNodeBudget, .oneNodeBudget]).saying("…takes down 3 pods…")
            .given(web).obstacles([.oneNodeBudget]).waivable(as: "shop/web")
        PlanCase("a waiver for one PDB leaves the other")
            .given(shop).waiving(.oneNodeBudget, ["shop/web"]).obstacles([.oneNodeBudget]).waivable(as: "shop/db")
        PlanCase("with waivers all pods leave in one round, and the verifier needs the waivers")
            .given(shop).waiving(.oneNodeBudget, ["shop/web", "shop/db"]).takes(["w-1"]).rounds([1])
            .never(.expiredWaiver).finds { $0.outage != nil && $0.workload?.name == "db" }.unwaived().isRefused()
        PlanCase("a waiver for the node covers all PDBs")
            .given(shop, single).waiving(.oneNodeBudget, ["w-1"]).takes(["w-1"]).never(.expiredWaiver)
        PlanCase("the waivers of other findings about the PDB count too")
            .given(web, single).waiving(.impossibleBudget, ["shop/web"]).takes(["w-1"]).never(.expiredWaiver)
        PlanCase("a PDB that lets all pods go needs no waiver")
            .given(TestCluster(workers: 1).workload("shop/web", on: three).budget("shop/web", ["minAvailable": 0]))
            .takes(["w-1"]).never(.oneNodeBudget)
        PlanCase("the waiver has no effect once the cluster has a second node")
            .given(single.nodes(["w-2"])).waiving(.oneNodeBudget, ["shop/web", "w-1"]).obstacles([.impossibleBudget])
        PlanCase("the plan says for how long the API may be down")
            .given(TestCluster().nodes(["cp-1"], labels: ["node-role.kubernetes.io/control-plane": ""]))
            .warns(.controlPlaneQuorum).saying("cp-1 is the only node, so …down for 2 min 30 s to 13 min, and the API…")
    }

    static func guarded(_ request: String, _ fields: FakeAPIJSONValue = [:]) -> TestCluster {
        TestCluster(workers: 1).workload("guard/hook", on: ["w-1", "w-1"]).service("guard/hook")
            .webhook("Validating", at: "guard/hook", for: request, fields)
    }

    static let effects = [
        ("CREATE pods", "the API server refuses to create the replacement pod"),
        ("UPDATE nodes", "the node cannot be uncordoned"),
        ("CREATE pods/binding", "no pods can be scheduled"),
        ("CREATE pods/eviction", "no other pods can be evicted"),
    ]

    @PlanCases static var webhooks: [PlanCase] {
        for (request, effect) in effects {
            PlanCase("a webhook for \(request) is an obstacle")
                .given(guarded(request)).obstacles([.evictionForbidden]).saying("…without that webhook, \(effect)")
                .given(guarded(request, ["failurePolicy": "Ignore"])).takes(["w-1"])
        }
        PlanCase("a webhook that leaves its own pods alone is no obstacle")
            .given(guarded("CREATE pods", ["objectSelector": ["matchLabels": ["app": "web"]]])).takes(["w-1"])
    }
}
