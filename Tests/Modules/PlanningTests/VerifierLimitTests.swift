import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

struct VerifierLimitTests {
    @Test(arguments: limits) func `zones and pools have limits of their own`(example: PlacementCase) {
        example.check()
    }

    static let west = LabelSelector(matchLabels: ["pool": "west"])

    static let limits: [PlacementCase] = [
        PlacementCase("one of each zone") {
            $0.policy.perZone = .count(1)
            $0.drain(["w-1", "w-3"], [:])
        },
        PlacementCase("a percentage of the zone", .wave(.tooManyInZone("b", 2, limit: 1), wave: 1)) {
            $0.policy.perZone = .percent(99)  // Of 2 nodes: 1.98, rounded down.
            $0.drain(["w-3", "w-4"], [:])
        },
        PlacementCase("a percentage is at least one") {
            $0.policy.perZone = .percent(1)
            $0.drain(["w-3", "w-1"], [:])
        },
        PlacementCase("nodes of no zone have no such limit") {
            $0.policy.perZone = .count(1)
            for name in ["w-1", "w-2"] { $0[node: name].labels = [:] }
            $0.drain(["w-1", "w-2"], [:])
        },
        PlacementCase("one of a pool and another node") {
            $0.policy.pools = [NodePoolMaxUnavailable(selector: west, maxOut: .count(1))]
            for name in ["w-1", "w-3"] { $0[node: name].labels["pool"] = "west" }
            $0.drain(["w-1", "w-2"], [:])
        },
        PlacementCase("each of two pools", .wave(.tooManyInPool(LabelSelector(), 2, limit: 1), wave: 1)) {
            $0.policy.pools = [
                NodePoolMaxUnavailable(selector: west, maxOut: .count(1)),
                // Of 5 nodes: 1.95, rounded down.
                NodePoolMaxUnavailable(selector: LabelSelector(), maxOut: .percent(39)),
            ]
            $0.drain(["w-1", "w-3"], [:])
        },
    ]

    @Test(arguments: orders) func `the order of the waves is right for the canary and the leaders`(
        example: PlacementCase
    ) {
        example.check(isLive: false)
    }

    static func controlPlane(
        _ name: String,
        leaders: Set<String>,
        _ order: [String],
        _ expected: PlanViolation...
    ) -> PlacementCase {
        PlacementCase(name, expected) {
            $0.builder.addControlPlane()
            $0.leaders = leaders
            for name in order { $0.drain([name], [:]) }
        }
    }

    static let orders: [PlacementCase] = [
        PlacementCase("a canary that nobody asked for", .wave(.needlessCanary, wave: 1)) {
            $0.drain(["w-1"], [:])
            $0.waves[0].isCanary = true
        },
        controlPlane(
            "a leader that is second",
            leaders: ["cp-2"],
            ["cp-1", "cp-2", "cp-3"],
            .controlPlane(.leaderFirst("cp-2", before: "cp-3"), wave: 2)
        ),
        controlPlane("the last of those that take part", leaders: ["cp-1"], ["cp-1", "w-1"]),
        controlPlane("two leaders after the third", leaders: ["cp-1", "cp-3"], ["cp-2", "cp-1", "cp-3"]),
        controlPlane("a worker leads nothing", leaders: ["w-1"], ["w-1", "cp-1"]),
        PlacementCase("two members, one by one") {
            for name in ["cp-1", "cp-2"] { $0.builder.addNode(name, isControlPlane: true) }
            for name in ["cp-1", "cp-2"] { $0.drain([name], [:]) }
        },
    ]

    @Test func `on the live cluster, the leader comes after the remaining control-plane nodes`() {
        var scenario = PlacementScenario()
        scenario.builder.addControlPlane()
        scenario.leaders = ["cp-2"]
        func refutation(_ remaining: Set<String>) -> [PlanViolation] {
            scenario.verifier.liveViolations(of: ["cp-2"], rounds: 1, placements: [], wave: 5, remaining: remaining)
        }
        #expect(refutation(["cp-2", "w-1"]) == [])
        #expect(refutation(["cp-3", "cp-2"]) == [.controlPlane(.leaderFirst("cp-2", before: "cp-3"), wave: 5)])
    }

    @Test func `a skipped node can still be the target of a move`() {
        var scenario = PlacementScenario()
        scenario.campaign.skippedNodes = ["w-2"]
        scenario.add("web-1", on: "w-1")
        scenario.drain(["w-1"], ["web-1": "w-2"])
        #expect(scenario.violations == [])
    }

    @Test(arguments: [("run-1", true), ("run-2", false), (nil, true)])
    func `a named run treats the cordon of another run as external`(run: String?, isOwn: Bool) {
        var scenario = PlacementScenario()
        (scenario[node: "w-3"].unschedulable, scenario[node: "w-3"].cordonOwner) = (true, "run-1")
        scenario.drain(["w-3"], [:])
        let (cluster, policy) = (scenario.cluster, scenario.policy)
        let verifier = PlanVerifier(cluster: cluster, policy: policy, request: scenario.campaign, run: run)
        let foreign = PlanViolation.node("w-3", .externalCordon(by: "run-1"), wave: 1)
        #expect(verifier.violations(of: scenario.plan) == (isOwn ? [] : [foreign]))
    }
}

struct VerifierReplacementTests {
    @Test(arguments: cases) func `a replaced node is drained once and never used again`(example: PlacementCase) {
        example.check(isLive: false)
    }

    /// A case that replaces `w-1`. `web-1` moves to `w-5`, or to `w-2` if `w-5` accepts no pods.
    static func replacing(
        _ name: String,
        with replacementNode: String?,
        _ expected: PlanViolation...,
        change: @escaping PlacementCase.Change = { _ in }
    ) -> PlacementCase {
        PlacementCase(name, expected) {
            $0.campaign.purpose = .replace(node: "w-1", with: replacementNode)
            $0.add("web-1", on: "w-1")
            $0.drain(["w-1"], ["web-1": "w-5"])
            change(&$0)
            if !$0[node: "w-5"].ready || $0[node: "w-5"].unschedulable { $0.waves[0].moves[0].to = "w-2" }
        }
    }

    static let cases: [PlacementCase] = [
        replacing("by the node that has joined", with: "w-5"),
        replacing("by nobody yet", with: nil),
        replacing("by a node that is not there", with: "w-9", .node("w-9", .noReplacement, wave: 1)),
        replacing("by itself", with: "w-1", .node("w-1", .noReplacement, wave: 1)),
        replacing("by a node that is not Ready", with: "w-5", .node("w-5", .replacementNotReady, wave: 1)) {
            $0[node: "w-5"].ready = false
        },
        replacing("by a cordoned node", with: "w-5", .node("w-5", .replacementCordoned, wave: 1)) {
            $0[node: "w-5"].unschedulable = true
        },
        replacing("a dead machine", with: "w-5") { $0[node: "w-1"].ready = false },
        replacing("another node with it", with: "w-5", .node("w-2", .notChosen, wave: 2)) { $0.drain(["w-2"], [:]) },
        replacing("twice", with: "w-5", .node("w-1", .repeated, wave: 2)) { $0.drain(["w-1"], [:]) },
        replacing(
            "and used again",
            with: "w-5",
            .node("w-5", .notChosen, wave: 2),
            refused("web-1", "w-1", .removed, wave: 2)
        ) { $0.drain(["w-5"], ["web-1": "w-1"]) },
    ]

    /// `cp-3` is replaced. The members in `dead` are not Ready.
    @Test(arguments: [(["cp-1"], true), (["cp-1", "cp-3"], false), (["cp-3"], false), ([], false)])
    func `replacing a dead member does not reduce the quorum`(dead: [String], isBroken: Bool) {
        var scenario = PlacementScenario()
        scenario.builder.addControlPlane()
        for name in dead { scenario[node: name].ready = false }
        scenario.campaign.purpose = .replace(node: "cp-3", with: nil)
        scenario.drain(["cp-3"], [:])
        let quorum: PlanViolation.ControlPlaneViolation =
            .quorum(of: "etcd", ready: 1, needed: 2, members: 3, unavailable: ["cp-1"])
        #expect(scenario.violations == (isBroken ? [.controlPlane(quorum, wave: 1)] : []))
    }

    @Test(arguments: ["etcd", "dqlite", "Swarm Raft"])
    func `a wait for the quorum names the cluster's own datastore, and the node that is missing`(store: String) {
        var scenario = PlacementScenario()
        scenario.builder.addControlPlane()
        scenario[node: "cp-3"].ready = false
        var cluster = scenario.cluster
        cluster.datastore = store
        let verifier = PlanVerifier(cluster: cluster, policy: scenario.policy, request: scenario.campaign)
        #expect(
            verifier.quorumViolation(without: ["cp-2"], at: scenario.moment)
                == "only 1 of 3 \(store) members would remain in service (quorum requires 2); already out of service: cp-3"
        )
    }
}
