import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

/// Verifies single waves on a live cluster whose control plane is already upgraded.
struct VerifierLiveTests {
    private let members: Set<String> = ["cp-1", "cp-2", "cp-3"]

    private var scenario: PlacementScenario {
        var scenario = AllRulesPlan().base
        for name in members { scenario[node: name].kubeletVersion = AllRulesPlan.wanted }
        return scenario
    }

    @Test func `a wave is checked against the current cluster`() {
        #expect(scenario.verifier.violations(of: scenario.waves[3], settled: members) == [])
        let early = scenario.verifier.violations(of: scenario.waves[4], settled: members)
        #expect(early.contains(.move(shop("web-1"), .notEvicted, wave: 5)))
    }

    @Test func `a finished node is not repeated, and no control-plane node follows a finished worker`() {
        var scenario = scenario
        scenario[node: "w-1"].kubeletVersion = AllRulesPlan.wanted
        let again = scenario.verifier.violations(of: scenario.waves[3], settled: ["w-1"])
        #expect(again == [.node("w-1", .repeated, wave: 4)])
        let late = scenario.verifier.violations(of: scenario.waves[2], settled: ["w-1"])
        #expect(late == [.controlPlane(.afterWorkers("cp-3"), wave: 3)])
    }

    @Test func `a renamed pod needs a new placement`() {
        var scenario = scenario
        var moves = scenario.waves[3].moves
        scenario["web-1"].id.name = "web-x7k2"
        let old = scenario.verifier.liveViolations(of: ["w-1"], rounds: 1, placements: moves, wave: 4)
        #expect(old.contains(.move(shop("web-x7k2"), .missing(node: "w-1"), wave: 4)))
        moves[0].pod.name = "web-x7k2"
        #expect(scenario.verifier.liveViolations(of: ["w-1"], rounds: 1, placements: moves) == [])
    }

    @Test func `without placements the other rules still apply, and extra rounds are no violation`() {
        var scenario = scenario
        func refutation(rounds: Int = 1) -> [PlanViolation] {
            scenario.verifier.liveViolations(of: ["w-1"], rounds: rounds, placements: nil)
        }
        #expect(refutation() == [])
        #expect(refutation(rounds: .max) == [])
        scenario["web-2"].node = "w-1"
        #expect(refutation().contains(.rounds(claimed: 1, needed: 2, wave: 1)))
        (scenario["web-2"].node, scenario["web-3"].ready) = ("w-3", false)
        let spent = overspent("shop/web", 1, of: 0)
        #expect(refutation() == [spent])
    }
}

struct PlanViolationTextTests {
    private static func toW4(_ fault: PlanViolation.DestinationNodeViolation) -> PlanViolation {
        refused("web-1", "w-4", fault)
    }
    private static let zone = domain("zone", "b")
    private static let db = shop("db-1")
    private static let pool = LabelSelector(text: "pool=gpu,tier in (a, b),!spot") ?? LabelSelector()

    @Test(arguments: [
        (
            overspent("shop/web", 2, of: 1, wave: 4),
            "wave 4: PDB shop/web limits evictions to 1 per round, but the wave evicts 2 of its pods in 1 round"
        ),
        (.node("w-3", .externalCordon(by: nil), wave: 6), "wave 6: node w-3 was cordoned by someone else"),
        (
            toW4(.taint(Taint(key: "gpu", effect: .noSchedule))),
            "wave 1: pod shop/web-1 cannot move to node w-4, which has the untolerated taint gpu=:NoSchedule"
        ),
        (
            .rounds(claimed: 1, needed: 2, wave: 4),
            "wave 4: the wave allows 1 round of pod evictions, but draining one of its nodes takes 2; plan again"
        ),
        (
            .wave(.severalZones(["", "a"]), wave: 4),
            "wave 4: the wave spans several zones (none, a), but the policy allows only one zone at a time"
        ),
        (
            toW4(.antiAffinity(to: db, in: zone)),
            "wave 1: pod shop/web-1 cannot move to node w-4, because that would violate its anti-affinity to pod shop/db-1 in zone=b"
        ),
        (
            toW4(.existingAntiAffinity(of: db, in: zone)),
            "wave 1: pod shop/web-1 cannot move to node w-4, because the anti-affinity of pod shop/db-1 excludes it from zone=b"
        ),
        (
            toW4(.affinity(in: zone)),
            "wave 1: pod shop/web-1 cannot move to node w-4, because no pod matching its pod affinity runs in zone=b yet"
        ),
        (
            toW4(.spread(in: zone, pods: 1, minCount: 0, maxSkew: 1)),
            "wave 1: pod shop/web-1 cannot move to node w-4, because zone=b would have 1 pod and the emptiest topology "
                + "domain only 0, which violates maxSkew 1"
        ),
        (
            toW4(VerifierVolumeTests.attached("w-3", by: "db-1")),
            "wave 1: pod shop/web-1 cannot move to node w-4, because the volume of PVC shop/data is attached to node w-3 "
                + "for pod shop/db-1"
        ),
        (
            toW4(.hostPort(HostPort(port: 80), with: db)),
            "wave 1: pod shop/web-1 cannot move to node w-4, where pod shop/db-1 already binds port 80/TCP on 0.0.0.0"
        ),
        (
            .wave(.tooManyInPool(pool, 2, limit: 1), wave: 3),
            "wave 3: 2 nodes in pool pool=gpu,tier in (a, b),!spot would be unavailable at once, but the policy allows 1"
        ),
        (
            .node("w-2", .belowTargetVersion(at: v(35), wanted: AllRulesPlan.wanted), wave: 9),
            "wave 9: node w-2 would remain at v1.35, but the plan targets v1.36.2"
        ),
        (
            .controlPlane(.leaderFirst("cp-1", before: "cp-2"), wave: 1),
            "wave 1: control-plane node cp-1 is the leader, so it must come after cp-2"
        ),
    ])
    func `a violation is described in one clear line`(violation: PlanViolation, text: String) {
        #expect("\(violation)" == text)
    }
}
