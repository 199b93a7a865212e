import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

/// Tests affinity cases that the random `VerifierSchedulerTests` rarely or never generate.
struct VerifierAffinityTests {
    @Test(arguments: affinityCases + selfAffinityCases + antiAffinityCases)
    func `affinity needs a matching pod in the domain, and anti-affinity applies both ways`(example: PlacementCase) {
        example.check()
    }

    static func affinityViolation(_ pod: String, _ node: String, _ zone: String) -> PlanViolation {
        refused(pod, node, .affinity(in: domain(zoneKey, zone)))
    }

    static let affinityCases: [PlacementCase] = [
        moving("the fellow's node lacks the key", ["web-1": "w-1>w-4", "db-1": "w-3"]) {
            $0["web-1"].podAffinity = [term("db")]
            $0[node: "w-3"].labels[zoneKey] = nil
        }.expecting(affinityViolation("web-1", "w-4", "b")),
        moving("the fellow leaves for elsewhere", ["web-1": "w-1>w-2", "db-1": "w-1>w-4"]) {
            $0["web-1"].podAffinity = [term("db")]
        }.expecting(affinityViolation("web-1", "w-2", "a")),
        moving("a chain grounded at its end", ["a-1": "w-1>w-3", "b-1": "w-1>w-3", "c-1": "w-1>w-3"]) {
            $0["a-1"].podAffinity = [term("b")]
            $0["b-1"].podAffinity = [term("c")]
        },
        moving("a DaemonSet's pod on the wave's own node is a fellow", ["web-1": "w-1>w-2", "agent-1": "w-1"]) {
            $0["web-1"].podAffinity = [term("agent")]
            $0["agent-1"].owner?.kind = "DaemonSet"
        },
        moving("a fellow on its way out is none", ["web-1": "w-1>w-4", "db-1": "w-3"]) {
            $0["web-1"].podAffinity = [term("db")]
            $0["db-1"].terminating = true
        }.expecting(affinityViolation("web-1", "w-4", "b")),
        moving("one fellow matches all terms", ["web-1": "w-1>w-4", "db-1": "w-3"]) {
            $0["web-1"].podAffinity = [term("db"), tier]
            $0["db-1"].labels["tier"] = "1"
        },
        moving("two fellows that match a term each are none", ["web-1": "w-1>w-4", "db-1": "w-3", "x-1": "w-3"]) {
            $0["web-1"].podAffinity = [term("db"), tier]
            $0["x-1"].labels["tier"] = "1"
        }.expecting(affinityViolation("web-1", "w-4", "b")),
        moving("each term in its own domain", ["web-1": "w-1>w-4", "db-1": "w-3"]) {
            $0["web-1"].podAffinity = [term("db"), term("db", hostKey)]
        }.expecting(refused("web-1", "w-4", .affinity(in: domain(hostKey, "w-4")))),
    ]

    static let tier = PodAffinityTerm(
        selector: LabelSelector(matchLabels: ["tier": "1"]),
        namespaces: ["shop"],
        topologyKey: zoneKey
    )

    /// Cases in which the pods of `web` have affinity to each other. `web-1` and `web-2` start on `w-1`.
    static let selfAffinityCases: [PlacementCase] = [
        moving("the first of its kind, and another beside it", ["web-1": "w-1>w-3", "web-2": "w-1>w-4"]) {
            $0.addSelfAffinity()
        },
        moving("the second elsewhere", ["web-1": "w-1>w-3", "web-2": "w-1>w-5"]) { $0.addSelfAffinity() }
            .expecting(affinityViolation("web-2", "w-5", "c")),
        moving("one of its kind stays on its way out", ["web-1": "w-1>w-3", "web-2": "w-1>w-3", "web-3": "w-3"]) {
            $0.addSelfAffinity()
            $0["web-3"].terminating = true
        }.expecting(affinityViolation("web-1", "w-3", "b"), affinityViolation("web-2", "w-3", "b")),
        moving("one of its kind where no domain is", ["web-1": "w-1>w-3", "web-2": "w-1>w-3", "web-3": "w-5"]) {
            $0.addSelfAffinity()
            $0[node: "w-5"].labels[zoneKey] = nil
        },
        moving("two firsts of which one must go before the other", ["a-1": "w-1>w-3", "b-1": "w-1>w-5"]) {
            let both = LabelSelector(matchExpressions: [.init(key: "app", operator: .in, values: ["a", "b"])])
            $0["a-1"].podAffinity = [term("a")]
            $0["b-1"].podAffinity = [PodAffinityTerm(selector: both, namespaces: ["shop"], topologyKey: zoneKey)]
        },
        moving("in several rounds nobody is the first of its kind", ["web-1": "w-1>w-3", "web-2": "w-1>w-3"]) {
            $0.addSelfAffinity(rounds: 2)
        }.expecting(affinityViolation("web-1", "w-3", "b"), affinityViolation("web-2", "w-3", "b")),
        moving("in several rounds the later is the fellow", ["web-1": "w-1>w-2", "web-2": "w-1>w-2"]) {
            $0.addSelfAffinity(rounds: 2)
        },
        moving("in several rounds both need a fellow in the end", ["web-1": "w-1>w-2", "web-2": "w-1>w-3"]) {
            $0.addSelfAffinity(rounds: 2)
        }.expecting(affinityViolation("web-1", "w-2", "a"), affinityViolation("web-2", "w-3", "b")),
    ]

    static func antiAffinityViolation(
        _ pod: String,
        _ node: String,
        from other: String,
        _ zone: String
    ) -> PlanViolation {
        refused(pod, node, .antiAffinity(to: shop(other), in: domain(zoneKey, zone)))
    }

    static func otherAntiAffinityViolation(
        _ pod: String,
        _ node: String,
        by other: String,
        _ zone: String
    ) -> PlanViolation {
        refused(pod, node, .existingAntiAffinity(of: shop(other), in: domain(zoneKey, zone)))
    }

    static let antiAffinityCases: [PlacementCase] = [
        moving("a pod that has left in the same wave repels no more", ["web-1": "w-1>w-4", "db-1": "w-3>w-5"]) {
            $0["web-1"].podAntiAffinity = [term("db")]
        },
        moving("the target lacks the key", ["web-1": "w-1>w-4", "db-1": "w-3"]) {
            for pod in ["web-1", "db-1"] { $0[pod].podAntiAffinity = [term("web"), term("db")] }
            $0[node: "w-4"].labels[zoneKey] = nil
        },
        moving("the other pod's node lacks the key", ["web-1": "w-1>w-4", "db-1": "w-3"]) {
            for pod in ["web-1", "db-1"] { $0[pod].podAntiAffinity = [term("web"), term("db")] }
            $0[node: "w-3"].labels[zoneKey] = nil
        },
        moving("finished pods repel nobody", ["web-1": "w-1>w-4", "db-1": "w-3"]) {
            $0["db-1"].podAntiAffinity = [term("web")]
            $0["db-1"].phase = .succeeded
        },
        moving("what stays on a node of the wave repels", ["web-1": "w-1>w-2", "agent-1": "w-1"]) {
            $0["agent-1"].podAntiAffinity = [term("web")]
            $0["agent-1"].owner?.kind = "DaemonSet"
        }.expecting(otherAntiAffinityViolation("web-1", "w-2", by: "agent-1", "a")),
        moving("two moved pods of one workload", ["web-1": "w-1>w-3", "web-2": "w-5>w-4"]) {
            for pod in ["web-1", "web-2"] { $0[pod].podAntiAffinity = [term("web")] }
        }
        .expecting(
            antiAffinityViolation("web-1", "w-3", from: "web-2", "b"),
            otherAntiAffinityViolation("web-1", "w-3", by: "web-2", "b")
        )
        .expecting(
            antiAffinityViolation("web-2", "w-4", from: "web-1", "b"),
            otherAntiAffinityViolation("web-2", "w-4", by: "web-1", "b")
        ),
        moving("a term that stands twice is one", ["web-1": "w-1>w-4", "db-1": "w-3"]) {
            $0["web-1"].podAntiAffinity = [term("db"), term("web"), term("db")]
        }.expecting(antiAffinityViolation("web-1", "w-4", from: "db-1", "b")),
    ]

    /// `web-1` of the namespace `shop` moves to the node of `db-1`. That pod is in the namespace `bank`, which has the
    /// label `team=money`.
    @Test(
        arguments: [
            (["shop"], nil, false), (["bank"], nil, true), (["shop"], ["team": "money"], true),
            (["shop"], ["team": "other"], false), ([], [:], true), ([], nil, false),
        ] as [([String], Labels?, Bool)]
    )
    func `a term applies to its listed namespaces and to those that its selector matches`(
        namespaces: [String],
        labels: Labels?,
        isBroken: Bool
    ) {
        var scenario = PlacementScenario()
        scenario.namespaces = ["bank": ["team": "money"], "shop": [:]]
        var rule = term("db")
        (rule.namespaces, rule.namespaceSelector) = (namespaces, labels.map { LabelSelector(matchLabels: $0) })
        scenario.add("web-1", on: "w-1") { $0.podAntiAffinity = [rule] }
        scenario.add("db-1", on: "w-3") { $0.id.namespace = "bank" }
        scenario.drain(["w-1"], ["web-1": "w-3"])
        let other = PodID(namespace: "bank", name: "db-1")
        let violation = refused("web-1", "w-3", .antiAffinity(to: other, in: domain(zoneKey, "b")))
        #expect(scenario.violations == (isBroken ? [violation] : []))
    }

    @Test(
        arguments: [
            (nil, false), (LabelSelector(), true), (LabelSelector(text: "app in (db, x)"), true),
            (LabelSelector(text: "app in (x)"), false), (LabelSelector(text: "app notin (web)"), true),
            (LabelSelector(matchLabels: ["app": "db", "tier": "1"]), false),
        ] as [(LabelSelector?, Bool)]
    )
    func `every kind of selector finds its pods`(selector: LabelSelector?, isBroken: Bool) {
        var scenario = PlacementScenario()
        scenario.add("web-1", on: "w-1") {
            $0.podAntiAffinity = [PodAffinityTerm(selector: selector, namespaces: ["shop"], topologyKey: zoneKey)]
        }
        scenario.add("db-1", on: "w-3")
        scenario.drain(["w-1"], ["web-1": "w-3"])
        #expect(scenario.violations.isEmpty != isBroken)
    }
}

extension PlacementScenario {
    /// Gives the pods of `web` affinity to each other. With several rounds, also adds a PDB that allows one disruption.
    fileprivate mutating func addSelfAffinity(rounds: Int = 1) {
        for pod in ["web-1", "web-2"] { self[pod].podAffinity = [term("web")] }
        if rounds > 1 { builder.addBudget("web", app: "web", .maxUnavailable(.count(1))) }
        waves[0].rounds = rounds
    }
}
