import Testing

@testable import ClusterModel
@testable import PlanModel
@testable import Verifier

struct VerifierWaiverTests {
    /// A scenario that one waiver makes valid, and its violation without the waiver.
    struct WaiverCase: Sendable, CustomTestStringConvertible {
        var testDescription: String
        var rules: [Finding.Rule]
        var subjects: [String]
        var without: PlanViolation
        var build: PlacementCase.Change

        init(
            _ name: String,
            _ rules: [Finding.Rule],
            _ subjects: [String],
            _ without: PlanViolation,
            build: @escaping PlacementCase.Change
        ) {
            (testDescription, self.rules, self.subjects, self.without, self.build) = (
                name, rules, subjects, without, build
            )
        }

        func violations(_ rule: Finding.Rule?, _ subject: String, expires: Int64 = 2000) -> [PlanViolation] {
            var scenario = rule.map { waived($0, subject, expires: expires) } ?? PlacementScenario()
            build(&scenario)
            return scenario.violations
        }
    }

    /// If only one of two such pods fits elsewhere, the scheduler places the pod that is evicted first.
    @Test(arguments: [false, true])
    func `the last evicted pod of a PDB may wait, unless it shares a volume`(isShared: Bool) {
        var scenario = waived(.pinnedPod, "shop/web-1")
        scenario.volumes = ["one", "two"].map { name in
            Volume(
                claim: ClaimID(namespace: "shop", name: name),
                binding: .bound(volume: name),
                attachesToOneNode: true
            )
        }
        scenario.add("web-1", on: "w-1") { ($0.claims, $0.nodeSelector) = (["one"], [hostKey: "w-1"]) }
        scenario.add("web-2", on: "w-1") { $0.claims = ["two"] }
        if isShared { scenario.add("backup-1", on: "w-4") { $0.claims = ["one"] } }
        scenario.builder.addBudget("web", app: "web", .maxUnavailable(.count(1)))
        scenario.drain(["w-1"], ["web-1": "w-1", "web-2": "w-3"], rounds: 2)
        let conflictingWait = PlanViolation.move(shop("web-1"), .waitsDuringEviction(shop("web-2")), wave: 1)
        #expect(scenario.violations == (isShared ? [conflictingWait] : []))
    }

    @Test(arguments: cases) func `a waiver applies only to its rule and subject, and only until it expires`(
        example: WaiverCase
    ) {
        #expect(example.violations(nil, "").contains(example.without))
        for rule in example.rules {
            for subject in example.subjects {
                #expect(example.violations(rule, subject) == [], "\(rule) \(subject)")
                #expect(example.violations(rule, subject, expires: 1001) == [], "\(rule) \(subject)")
                #expect(
                    example.violations(rule, subject, expires: 1000).contains(example.without),
                    "\(rule) \(subject)"
                )
            }
            #expect(example.violations(rule, "shop/other").contains(example.without))
        }
        for rule in Finding.Rule.allCases where !example.rules.contains(rule) {
            for subject in example.subjects {
                #expect(example.violations(rule, subject).contains(example.without), "\(rule) \(subject)")
            }
        }
    }

    static let limits: [Finding.Rule] = [.impossibleBudget, .exhaustedBudget, .unhealthyPods, .uncountedBudget]

    static let cases: [WaiverCase] = [
        WaiverCase("a budget of none", limits, ["shop/web"], overspent("shop/web", 1, of: 0)) {
            $0.add("web-1", on: "w-1")
            $0.builder.addBudget("web", app: "web", .maxUnavailable(.count(0)))
            $0.drain(["w-1"], ["web-1": "w-3"])
        },
        WaiverCase("a default of none", limits, ["shop/web"], overspent("Deployment shop/web", 1, of: 0)) {
            $0.policy.defaultBudget = .count(0)
            $0.builder.addWorkload("web", on: ["w-1"])
            $0.drain(["w-1"], ["web-1": "w-3"])
        },
        WaiverCase(
            "two budgets",
            [.twoBudgets],
            ["shop/web-1", "shop/web", "shop/all"],
            .move(web, bothBudgets, wave: 1)
        ) {
            $0.addUnderTwoBudgets()
        },
        WaiverCase("a bare pod", [.barePod], ["shop/web-1", "w-1"], .move(web, .bare(node: "w-1"), wave: 1)) {
            $0.add("web-1", on: "w-1") { $0.owner = nil }
            $0.drain(["w-1"], ["web-1": "w-1"])
        },
        WaiverCase(
            "a pod that waits for its own node while another of its budget leaves",
            [.pinnedPod, .noCapacity, .podAffinity, .podAntiAffinity, .topologySpread, .volume, .hostPort],
            ["shop/web-1"],
            .move(web, .waitsDuringEviction(shop("web-2")), wave: 1)
        ) {
            $0.add("web-1", on: "w-1") { $0.nodeSelector = [hostKey: "w-1"] }
            $0.add("web-2", on: "w-2")
            $0.builder.addBudget("web", app: "web", .maxUnavailable(.count(2)))
            $0.drain(["w-1", "w-2"], ["web-1": "w-1", "web-2": "w-3"])
        },
        WaiverCase("a node that is not Ready", [.nodeNotReady], ["w-1"], .node("w-1", .notReady, wave: 1)) {
            $0[node: "w-1"].ready = false
            $0.drain(["w-1"], [:])
        },
        WaiverCase(
            "somebody's cordon",
            [.externalCordon, .externalMaintenance],
            ["w-1"],
            .node("w-1", .externalCordon(by: nil), wave: 1)
        ) {
            $0[node: "w-1"].unschedulable = true
            $0.drain(["w-1"], [:])
        },
        WaiverCase(
            "the majority of the control plane",
            [.controlPlaneQuorum],
            ["cp-2"],
            .controlPlane(.quorum(of: "etcd", ready: 1, needed: 2, members: 3, unavailable: ["cp-1"]), wave: 1)
        ) {
            $0.builder.addControlPlane()
            $0[node: "cp-1"].ready = false
            $0.drain(["cp-2"], [:])
        },
    ]
}

private let web = shop("web-1")
private let bothBudgets = PlanViolation.PodMoveViolation.twoBudgets([shop("all"), shop("web")])

private func waived(_ rule: Finding.Rule, _ subject: String, expires: Int64 = 2000) -> PlacementScenario {
    var scenario = PlacementScenario()
    scenario.policy.waivers = [Waiver(rule, subject, until: expires)]
    return scenario
}

struct VerifierWaivedMoveTests {
    @Test(arguments: cases) func `other rules still apply to a waived move`(example: PlacementCase) {
        example.check()
    }

    static let caveat = EvictionRisk.immovable(why: "its update has paused", fix: "finish it")

    static let cases: [PlacementCase] = [
        PlacementCase("each of two budgets must allow the eviction", overspent("shop/none", 1, of: 0)) {
            $0 = waived(.twoBudgets, "shop/web-1")
            $0.addUnderTwoBudgets()
            $0.builder.addBudget("none", app: "web", .maxUnavailable(.count(0)))
        },
        PlacementCase("what several budgets hold back spends none of them", .move(web, bothBudgets, wave: 1)) {
            $0.addUnderTwoBudgets()
            $0.builder.budgets[0].rule = .maxUnavailable(.count(0))
        },
        moving("no more than one at a time", ["web-1": "w-1>w-3", "web-2": "w-2>w-3"]) {
            $0.policy.waivers = [Waiver(.exhaustedBudget, "shop/web")]
            $0.builder.addBudget("web", app: "web", .maxUnavailable(.count(0)))
        }.expecting(overspent("shop/web", 2, of: 1)),
        moving("a pod that no run can move", ["web-1": "w-1>w-3"]) {
            $0.policy.waivers = ["shop/web-1", "w-1"].map { Waiver(.evictionForbidden, $0) }
            $0["web-1"].evictionRisks = [caveat]
        }.expecting(.move(web, .mayNotRestart(caveat), wave: 1)),
        moving("nobody waits for a node that is replaced", ["web-1": "w-1>w-1"]) {
            $0.policy.waivers = [Waiver(.pinnedPod, "shop/web-1")]
            $0.campaign.purpose = .replace(node: "w-1", with: nil)
        }.expecting(refused("web-1", "w-1", .inWave)),
        moving("a pod that waits holds its node's room after the wave", ["big-1": "w-1>w-1", "web-1": "w-5"]) {
            $0.policy.waivers = [Waiver(.noCapacity, "shop/big-1")]
            $0[node: "w-1"].allocatable.cpu = 1000
            ($0["big-1"].requests.cpu, $0["web-1"].requests.cpu) = (800, 300)
            $0.drain(["w-5"], ["web-1": "w-1"])
        }.expecting(.capacity("w-1", .init(resource: "cpu", requested: 300, free: 200), wave: 2)),
        moving(
            "a pod that waits is nobody's fellow, but keeps those away whom it repels",
            ["db-1": "w-1>w-1", "web-1": "w-1>w-2", "api-1": "w-3>w-2"]
        ) {
            $0.policy.waivers = [Waiver(.pinnedPod, "shop/db-1")]
            $0["db-1"].podAntiAffinity = [term("api")]
            $0["web-1"].podAffinity = [term("db")]
        }
        .expecting(refused("api-1", "w-2", .existingAntiAffinity(of: shop("db-1"), in: domain(zoneKey, "a"))))
        .expecting(refused("web-1", "w-2", .affinity(in: domain(zoneKey, "a")))),
    ]

    @Test func `an evicted bare pod no longer uses capacity or blocks other pods`() {
        var scenario = waived(.barePod, "shop/bare-1")
        scenario[node: "w-1"].allocatable.cpu = 1000
        scenario.add("bare-1", on: "w-1") {
            $0.owner = nil
            $0.requests.cpu = 1000
            $0.podAntiAffinity = [term("web")]
        }
        scenario.add("web-1", on: "w-5") { $0.requests.cpu = 1000 }
        scenario.drain(["w-1"], ["bare-1": "w-1"])
        scenario.drain(["w-5"], ["web-1": "w-1"])
        #expect(scenario.violations == [])
        scenario.waves.removeFirst()
        #expect(
            scenario.violations.contains(.capacity("w-1", .init(resource: "cpu", requested: 1000, free: 0), wave: 2))
        )
    }

    @Test func `a waiting pod does not count in the topology spread of other pods`() {
        var scenario = waived(.volume, "shop/web-1")
        for (pod, node) in ["web-1": "w-1", "web-2": "w-3", "web-3": "w-5"] as KeyValuePairs {
            scenario.add(pod, on: node) { $0.topologySpread = [evenly("web", over: zoneKey)] }
        }
        scenario.drain(["w-1", "w-3"], ["web-1": "w-1", "web-2": "w-4"])
        #expect(scenario.violations == [])
        scenario.waves[0].moves[1].to = "w-2"
        let late = PlanViolation.DestinationNodeViolation.spread(
            in: domain(zoneKey, "a"),
            pods: 2,
            minCount: 0,
            maxSkew: 1
        )
        #expect(scenario.violations == [refused("web-1", "w-1", late)], "it could not come back")
        scenario.waves[0].moves[1].to = "w-5"
        let fault = PlanViolation.DestinationNodeViolation.spread(
            in: domain(zoneKey, "c"),
            pods: 2,
            minCount: 0,
            maxSkew: 1
        )
        #expect(scenario.violations == [refused("web-2", "w-5", fault)])
    }

    @Test func `a waiver counts only if the check has a time before its expiry`() {
        var scenario = waived(.nodeNotReady, "w-1")
        scenario[node: "w-1"].ready = false
        scenario.drain(["w-1"], [:])
        let verifier = scenario.verifier
        let refused = [PlanViolation.node("w-1", .notReady, wave: 1)]
        #expect(verifier.violations(of: scenario.plan) == [])
        #expect(verifier.violations(of: scenario.plan, at: Instant(milliseconds: 2000)) == refused)
        let wave = scenario.waves[0]
        #expect(verifier.violations(of: wave, settled: []) == refused)
        #expect(verifier.violations(of: wave, settled: [], at: Instant(milliseconds: 1)) == [])
        #expect(verifier.liveViolations(of: ["w-1"], rounds: 1, placements: []) == refused)
        #expect(verifier.liveViolations(of: ["w-1"], rounds: 1, placements: nil, at: Instant(milliseconds: 1999)) == [])
    }
}

extension PlacementScenario {
    /// Drains `w-1`, where `web-1` is under the PDBs `all` and `web`. Each PDB allows one disruption.
    fileprivate mutating func addUnderTwoBudgets() {
        add("web-1", on: "w-1")
        for name in ["web", "all"] { builder.addBudget(name, app: "web", .maxUnavailable(.count(1))) }
        drain(["w-1"], ["web-1": "w-3"])
    }
}
