import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

struct VerifierSpreadTests {
    @Test(arguments: skews + eligibleDomainCases) func `the skew is checked after all moves of the wave`(
        example: PlacementCase
    ) {
        example.check()
    }

    static func skewed(_ node: String, _ topologyDomain: PlanViolation.TopologyDomain) -> PlanViolation {
        refused("web-1", node, .spread(in: topologyDomain, pods: 2, minCount: 0, maxSkew: 1))
    }

    static let b = domain(zoneKey, "b")

    /// In these cases, the pods of `web` are spread over the zones with a maximum skew of 1.
    static let skews: [PlacementCase] = [
        moving("to the emptiest zone", ["web-1": "w-1>w-5", "web-2": "w-2", "web-3": "w-3"]) { $0.spread() },
        moving("a larger skew is allowed", ["web-1": "w-1>w-4", "web-2": "w-3"]) {
            $0.spread { $0.topologySpread[0].maxSkew = 2 }
        },
        moving("all moves together are judged", ["web-1": "w-1>w-4", "web-2": "w-3>w-5"]) { $0.spread() },
        moving("other namespaces do not count", ["web-1": "w-1>w-4", "web-8": "w-3"]) {
            $0.spread()
            $0["web-8"].id.namespace = "other"
        },
        moving("a pod on its way out does not count", ["web-1": "w-1>w-4", "web-2": "w-3"]) {
            $0.spread()
            $0["web-2"].terminating = true
        },
        moving("a finished pod does not count", ["web-1": "w-1>w-4", "web-2": "w-3"]) {
            $0.spread()
            $0["web-2"].phase = .failed
        },
        moving("no selector selects nobody", ["web-1": "w-1>w-4", "web-2": "w-3", "web-3": "w-4"]) {
            $0.spread { $0.topologySpread[0].selector = nil }
        },
        moving("a pod that does not match its own spread is not counted", ["web-1": "w-1>w-4", "db-1": "w-3"]) {
            $0.spread { $0.topologySpread[0].selector = selector(app: "db") }
        },
        moving("nor excused", ["web-1": "w-1>w-4", "db-1": "w-3", "db-2": "w-4"]) {
            $0.spread { $0.topologySpread[0].selector = selector(app: "db") }
        }.expecting(skewed("w-4", b)),
        moving("pods at rest may be skewed", ["db-1": "w-1>w-3", "web-1": "w-3", "web-2": "w-3"]) { $0.spread() },
        moving("each rule by itself", ["web-1": "w-1>w-3", "web-2": "w-3"]) {
            $0.spread {
                $0.topologySpread[0].maxSkew = 5
                let byHost = evenly("web", over: hostKey)
                $0.topologySpread.append(byHost)
            }
        }.expecting(skewed("w-3", domain(hostKey, "w-3"))),
    ]

    /// A case in which `web-1` moves from zone a to zone b. `web-8` stays in zone a, `web-2` is in zone b, and zone c
    /// (`w-5`) is empty.
    static func toZoneB(
        _ name: String,
        isLegal: Bool = true,
        _ change: @escaping PlacementCase.Change
    ) -> PlacementCase {
        let pods: KeyValuePairs = ["web-1": "w-1>w-4", "web-2": "w-3", "web-8": "w-2"]
        return isLegal
            ? moving(name, pods, change: change)
            : moving(name, pods, change: change)
                .expecting(skewed("w-4", b))
    }

    /// A case with one `web` pod on each of the five nodes, spread by hostname.
    static func byHost(
        _ name: String,
        isLegal: Bool = true,
        _ change: @escaping @Sendable (inout Pod) -> Void = { _ in }
    ) -> PlacementCase {
        PlacementCase(name, isLegal ? [] : [skewed("w-2", domain(hostKey, "w-2"))]) {
            for number in 1...5 { $0.add("web-\(number)", on: "w-\(number)") }
            $0.drain(["w-1"], ["web-1": "w-2"])
            $0.spread {
                $0.topologySpread[0].topologyKey = hostKey
                change(&$0)
            }
        }
    }

    static let eligibleDomainCases: [PlacementCase] = [
        moving("fewer domains than wanted", ["web-1": "w-1>w-2", "web-2": "w-2", "web-3": "w-3", "web-4": "w-5"]) {
            $0.spread { $0.topologySpread[0].minDomains = 4 }
        }.expecting(skewed("w-2", domain(zoneKey, "a"))),
        moving("as many domains as wanted", ["web-1": "w-1>w-2", "web-2": "w-2", "web-3": "w-3", "web-4": "w-5"]) {
            $0.spread { $0.topologySpread[0].minDomains = 3 }
        },
        moving("the target lacks the key", ["web-1": "w-1>w-4"]) {
            $0.spread()
            $0[node: "w-4"].labels[zoneKey] = nil
        }.expecting(refused("web-1", "w-4", .spreadKey(zoneKey))),
        moving("a node without one of the keys does not count", ["web-1": "w-1>w-4", "web-2": "w-3", "web-3": "w-5"]) {
            $0.spread { $0.topologySpread.append(TopologySpread(maxSkew: 9, topologyKey: "rack", selector: nil)) }
            // `w-3` has no rack label, so `web-2` is not counted and zone b is empty.
            for name in ["w-1", "w-2", "w-4", "w-5"] { $0[node: name].labels["rack"] = "r" }
        },
        byHost("a drained node is an empty domain", isLegal: false),
        byHost("unless taints are honored, and a cordon with them") { $0.topologySpread[0].nodeTaintsPolicy = .honor },
        byHost("but not by a pod that tolerates a cordon", isLegal: false) {
            $0.topologySpread[0].nodeTaintsPolicy = .honor
            $0.tolerations = [Toleration(key: nil, exists: true)]
        },
        toZoneB("a tainted node does not count where taints are honored") {
            $0.spread { $0.topologySpread[0].nodeTaintsPolicy = .honor }
            $0[node: "w-5"].taints = [Taint(key: "gpu", effect: .noSchedule)]
        },
        toZoneB("a tainted node counts where they are ignored", isLegal: false) {
            $0.spread()
            $0[node: "w-5"].taints = [Taint(key: "gpu", effect: .noSchedule)]
        },
        toZoneB("somebody's cordon counts as the wave's own does") {
            $0.spread { $0.topologySpread[0].nodeTaintsPolicy = .honor }
            $0[node: "w-5"].unschedulable = true
        },
        toZoneB("a node that its affinity excludes does not count") {
            $0.spread { $0.nodeAffinity = [inZones("a", "b")] }
        },
        toZoneB("unless affinity is ignored", isLegal: false) {
            $0.spread {
                $0.nodeAffinity = [inZones("a", "b")]
                $0.topologySpread[0].nodeAffinityPolicy = .ignore
            }
        },
        toZoneB("a node that its selector excludes does not count") {
            $0.spread { $0.nodeSelector = ["disk": "ssd"] }
            for name in ["w-1", "w-2", "w-3", "w-4"] { $0[node: name].labels["disk"] = "ssd" }
        },
    ]
}

extension PlacementScenario {
    /// Spreads the pods of `web` over the zones with a maximum skew of 1.
    fileprivate mutating func spread(change: (inout Pod) -> Void = { _ in }) {
        for index in builder.pods.indices where builder.pods[index].labels["app"] == "web" {
            let rule = evenly("web", over: zoneKey)
            builder.pods[index].topologySpread = [rule]
            change(&builder.pods[index])
        }
    }
}
