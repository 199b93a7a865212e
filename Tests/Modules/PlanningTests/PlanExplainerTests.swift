import ClusterModel
import Testing

@testable import PlanModel
@testable import Planning

@Suite struct PlanExplainerTests {
    /// Builds a plan by hand, so that the test knows which better alternatives exist.
    private func plan(
        _ waves: [[String]],
        _ moves: [PlannedPodMove] = [],
        _ policy: MaintenancePolicy = MaintenancePolicy(maxOut: .count(2))
    ) -> Plan {
        let waves = zip(1..., waves).map { number, nodes in
            Wave(number: number, rounds: 1, nodes: nodes, moves: moves.filter { nodes.contains($0.from) })
        }
        return Plan(waves, PlanRequest(purpose: .maintenance), policy)
    }

    private func alternatives(
        _ plan: Plan,
        _ cluster: Cluster,
        _ node: String
    ) -> [NodeWaveAssignmentExplanation.AlternativeWave] {
        PlanExplainer(plan, on: cluster).explain(node)?.assignments.flatMap(\.earlier) ?? []
    }

    private func possible(
        _ alternative: NodeWaveAssignmentExplanation.AlternativeWave?
    ) -> NodeWaveAssignmentExplanation.ExtraWavesAndEvictions? {
        if case .possible(let cost) = alternative?.verdict { cost } else { nil }
    }

    private func reason(_ alternative: NodeWaveAssignmentExplanation.AlternativeWave?) -> String {
        guard case .forbidden(let cause, let why) = alternative?.verdict else { return "possible" }
        return "\(cause.rawValue): \(why)"
    }

    @Test func `a full wave is given as the reason against an earlier wave`() {
        let cluster = Cluster.with(nodes: 3)
        let found = alternatives(fullPlan(cluster, MaintenancePolicy(maxOut: .count(1))), cluster, "w-3")
        #expect(found.map(\.wave) == [1, 2])
        #expect(
            found.map(reason)
                == Array(repeating: "max-out: already full (nodes: 1, limit: 1)", count: 2)
        )
    }

    /// The first worker is in zone a and the second in zone b. The arguments are the cores of each pod and its target
    /// node.
    @Test(
        arguments: [
            (
                [1, 1], ["w-3", "w-3"], MaintenancePolicy(maxOut: .count(2)),
                "budget: PDB shop/web limits evictions to 1 per round, but the wave evicts 2 of its pods in 1 round"
            ),
            (
                [], [], MaintenancePolicy(maxOut: .count(2), oneZoneAtATime: true),
                "zone: the wave spans several zones (a, b)"
            ),
            (
                [3, 2], ["w-3", "w-1"], MaintenancePolicy(maxOut: .count(2), defaultBudget: nil),
                "room: pod shop/web-2 requests 2 cores, but even the best candidate, node w-3, has only 1 cores free"
            ),
        ] as [([Int64], [String], MaintenancePolicy, String)]
    )
    func `the reason against an earlier wave includes its numbers`(
        cores: [Int64],
        targets: [String],
        policy: MaintenancePolicy,
        why: String
    ) {
        let cluster = Cluster.with(nodes: 3) { builder in
            builder[node: "w-1"].labels[zoneKey] = "a"
            builder[node: "w-2"].labels[zoneKey] = "b"
            builder.addWorkload("web", on: cores.indices.map { "w-\($0 + 1)" })
            for (number, cores) in zip(1..., cores) {
                builder["web-\(number)"].requests.cpu = cores * 1000
            }
            if policy.defaultBudget != nil { builder.addBudget("web", app: "web", .maxUnavailable(.count(1))) }
        }
        let moves = zip(1..., targets).map { move("web-\($0)", "w-\($0)", $1) }
        let plan = plan([["w-1"], ["w-2"]], moves, policy)
        #expect(reason(alternatives(plan, cluster, "w-2").first).hasPrefix(why))
    }

    @Test func `a possible earlier wave is reported with its cost`() throws {
        let cluster = Cluster.with(nodes: 4) { $0.addWorkload("a", on: ["w-1"]) }
        let plan = plan([["w-2"], ["w-1", "w-3"], ["w-4"]], [move("a-1", "w-1", "w-2")])
        let found = alternatives(plan, cluster, "w-1")
        // The pod goes to w-3 or w-4, which are drained later. The pod moves twice, but the plan has one wave fewer.
        let cost = try #require(possible(found.first), "\(found)")
        #expect(cost.waves == -1 && cost.evictions >= 0 && cost.nodesLeftOut == 0, "\(cost)")
    }

    @Test func `other pods of the wave may get new targets so that a node can join it`() {
        let cluster = Cluster.with(nodes: 4) {
            $0.addWorkload("a", on: ["w-1"], cpu: 2000)
            $0.addWorkload("b", on: ["w-2"], cpu: 3000)
            $0.addWorkload("c", on: ["w-3"], cpu: 2000)
        }
        let policy = MaintenancePolicy(maxOut: .count(2), defaultBudget: nil)
        let plan = plan([["w-1"], ["w-2"]], [move("a-1", "w-1", "w-4"), move("b-1", "w-2", "w-1")], policy)
        #expect(reason(alternatives(plan, cluster, "w-2").first) == "possible")
    }

    @Test func `pods that were planned for the node get another target`() {
        let cluster = Cluster.with(nodes: 4) { $0.addWorkload("a", on: ["w-1"]) }
        let plan = plan([["w-1"], ["w-2"]], [move("a-1", "w-1", "w-2"), move("a-1", "w-2", "w-1")])
        let cost = possible(alternatives(plan, cluster, "w-2").first)
        #expect(
            cost
                == NodeWaveAssignmentExplanation.ExtraWavesAndEvictions(
                    waves: -1,
                    rounds: -1,
                    evictions: -1,
                    nodesLeftOut: 0
                )
        )
    }

    @Test func `no node may join a full canary wave`() {
        let cluster = Cluster.with(nodes: 3)
        let policy = MaintenancePolicy(maxOut: .count(2), canary: CanaryPolicy(nodes: 1, soak: .seconds(60)))
        var plan = plan([["w-1"], ["w-2", "w-3"]], [], policy)
        plan.waves[0].isCanary = true
        #expect(
            reason(alternatives(plan, cluster, "w-2").first)
                == "canary: that wave is a canary wave, and the limit on canary nodes (1) would be exceeded"
        )
    }

    @Test func `each hop of a node in an upgrade has its own explanation`() throws {
        var builder = ClusterBuilder()
        builder.addControlPlane(version: Version("1.28"))
        builder.addNode("w-1", version: Version("1.28"))
        let target = try #require(Version("1.30"))
        let request = PlanRequest(purpose: .upgrade(to: target))
        let plan = fullPlan(builder.cluster, MaintenancePolicy(maxOut: .count(2)), request)
        let member = try #require(PlanExplainer(plan, on: builder.cluster).explain("cp-2"))
        #expect(member.assignments.map(\.wave) == [2, 5])
        #expect(
            member.assignments[0].earlier.map(reason)
                == ["control-plane: control-plane nodes are maintained one at a time, and cp-1 is in that wave"]
        )
        #expect(member.assignments[1].earlier.map(\.wave) == [3, 4])
        #expect(
            reason(member.assignments[1].earlier[0])
                == "version: that wave only upgrades nodes to v1.29, and cp-2 is being upgraded to v1.30"
        )
        let worker = alternatives(plan, builder.cluster, "w-1")
        #expect(
            reason(worker.last)
                == "control-plane: control-plane node cp-3 is in that wave, and must be maintained alone"
        )
    }

    @Test func `a blocked node is explained by its findings`() throws {
        let cluster = Cluster.with(nodes: 2) { $0.addPod("debug", on: "w-1") }
        let explanation = try #require(PlanExplainer(fullPlan(cluster), on: cluster).explain("w-1"))
        #expect(explanation.assignments.isEmpty)
        #expect(explanation.findings.map(\.rule) == [.barePod])
        #expect(explanation.skipReason == nil)
    }

    @Test(arguments: [
        (PlanRequest(purpose: .maintenance, skippedNodes: ["w-1"]), "the plan explicitly skips this node"),
        (
            PlanRequest(purpose: .maintenance, selector: LabelSelector(matchLabels: ["pool": "gpu"])),
            "the node's labels do not match the plan's selector"
        ),
        (PlanRequest(purpose: .maintenance, nodeNames: ["w-2"]), "the plan does not include this node"),
        (PlanRequest(purpose: .replace(node: "w-2", with: nil)), "the plan only replaces w-2"),
    ])
    func `the explanation says why a node is not selected`(request: PlanRequest, why: String) {
        let cluster = Cluster.with(nodes: 2)
        var plan = plan([["w-2"]])
        plan.request = request
        #expect(PlanExplainer(plan, on: cluster).explain("w-1")?.skipReason == why)
        #expect(PlanExplainer(plan, on: cluster).explain("w-2")?.skipReason == nil || why.contains("labels"))
        #expect(PlanExplainer(plan, on: cluster).explain("w-9") == nil)
    }
}
