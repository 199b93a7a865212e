import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

/// Tests pods that fit on no other node and stay Pending until their own node is back.
@Suite struct PlannerWaitingTests {
    @Test(arguments: [nil, 1]) func `three nodes with one anti-affine replica each are drained one at a time`(own: Int?)
    {
        let plan = plan(of: 3, maxOut: 3) {
            $0.addAntiAffinePods(on: ["w-1", "w-2", "w-3"])
            if let own { $0.addBudget("db", app: "db", .maxUnavailable(.count(own))) }
        }
        #expect(plan.waves.map(\.nodes) == [["w-1"], ["w-2"], ["w-3"]])
        #expect(plan.waves.flatMap(\.moves).allSatisfy { $0.to == $0.from })
        #expect(plan.obstacles.isEmpty)
        #expect(plan.findings.map(\.rule) == [.podAntiAffinity, .podAntiAffinity, .podAntiAffinity])
        let message = plan.finding(.podAntiAffinity)?.message ?? ""
        #expect(
            message.hasSuffix("it must wait for w-1 to return, so it will be unavailable for 2 min 30 s to 13 min"),
            "\(message)"
        )
    }

    @Test func `a pod moves to another node if it can, instead of waiting`() {
        let plan = plan(of: 4, maxOut: 2) { $0.addAntiAffinePods(on: ["w-1", "w-2", "w-3"]) }
        #expect(plan.waves.flatMap(\.moves).allSatisfy { $0.to != $0.from })
    }

    /// The first pod would start on `w-2`, which cannot fit a second pod. Affinity would then keep the second pod from
    /// returning to `w-1`.
    @Test(arguments: ["pair", "cache"])
    func `no pod waits for its node while the one that it needs starts elsewhere`(needed: String) {
        let cluster = Cluster.with(nodes: 2) { builder in
            builder[node: "w-2"].allocatable.cpu = 1500
            builder.addWorkload("pair", on: ["w-1", "w-1"], cpu: 1000) { $0.podAffinity = [term(needed, hostKey)] }
            builder.addBudget("pair", app: "pair", .maxUnavailable(.count(2)))
            if needed == "cache" { builder.addWorkload("cache", on: ["w-1"], cpu: 1000) }
        }
        let (request, policy) = (PlanRequest(purpose: .maintenance, nodeNames: ["w-1"]), MaintenancePolicy())
        let plan = fullPlan(cluster, policy, request)
        #expect(plan.waves.isEmpty && Set(plan.obstacles.map(\.node)) == ["w-1"], "\(plan.findings.map(\.message))")

        let waits = cluster.pods.map { move($0.id.name, "w-1", "w-1") }
        let verifier = PlanVerifier(cluster: cluster, policy: policy, request: request)
        let violations = verifier.violations(
            of: Plan([Wave(number: 1, rounds: 2, nodes: ["w-1"], moves: waits)], request, policy)
        )
        #expect(
            violations.contains(.move(shop("\(needed)-1"), .waitsNeedlessly(couldRunOn: "w-2"), wave: 1)),
            "\(violations)"
        )
    }

    /// `w-3` keeps the zone `b` an eligible domain, but cannot fit a pod.
    @Test(arguments: [true, false])
    func `the last pod on a cordoned node counts in a spread unless that honours taints`(honoursTaints: Bool) {
        let cluster = Cluster.with(nodes: 3) { builder in
            for (node, zone) in ["w-1": "b", "w-2": "a", "w-3": "b"] { builder[node: node].labels[zoneKey] = zone }
            builder[node: "w-3"].allocatable.cpu = 1
            builder.addWorkload("web", on: ["w-1", "w-1", "w-2"]) {
                $0.topologySpread = [evenly("web", over: zoneKey)]
                $0.topologySpread[0].nodeTaintsPolicy = honoursTaints ? .honor : .ignore
            }
            builder.addBudget("web", app: "web", .maxUnavailable(.count(1)))
        }
        let plan = fullPlan(cluster, MaintenancePolicy(), PlanRequest(purpose: .maintenance, nodeNames: ["w-1"]))
        #expect(plan.violations(on: cluster).isEmpty)
        #expect(plan.nodes == (honoursTaints ? [] : ["w-1"]))
    }

    @Test func `pods of different databases may wait together, but two pods of one database never do`() {
        let plan = plan(of: 4, maxOut: 4) {
            $0.addPinned("red", on: ["w-1", "w-2"], allowed: 2)
            $0.addPinned("blue", on: ["w-3", "w-4"])
        }
        #expect(plan.waves.map(\.nodes.count) == [2, 2])
        for wave in plan.waves { #expect(Set(wave.moves.map { $0.pod.name.prefix(3) }).count == 2) }
    }

    @Test(arguments: [nil, CountOrPercent.count(1)])
    func `pods of a custom controller kind also wait one at a time`(defaultBudget: CountOrPercent?) {
        let plan = plan(of: 3, maxOut: 3, defaultBudget: defaultBudget) {
            $0.addPinned("log", kind: "Broker", on: ["w-1", "w-2"])
        }
        #expect(plan.waves.count == 2)
    }

    @Test func `two pods of one node wait together where their budget allows two, and no quorum is lost`() {
        plan(of: 2) { $0.addPinned("es", kind: "Deployment", on: ["w-1", "w-1", "w-2"], allowed: 2) }
            .check(["w-1", "w-2"])
        plan(of: 2) { $0.addPinned("es", on: ["w-1", "w-1", "w-2"], allowed: 2) }.check(["w-2"], ["lost-majority w-1"])
        let finding =
            "pinned-pod w-1: shop/es-1 … shop/es allows only 1 unavailable at a time and 2 pods would be down … "
            + "relax the PDB shop/es to allow 2 unavailable at a time, although the workload would then lose quorum"
        plan(of: 2) { $0.addPinned("es", on: ["w-1", "w-1", "w-2"], allowed: 1) }
            .check(["w-2"], [finding, "pinned-pod w-1: shop/es-2", "pinned-pod w-2"])
    }

    private static let time = "2 min 30 s to 13 min"

    @Test func `a workload whose pods all wait is reported as down for the whole maintenance`() {
        plan(of: 2, nodes: ["w-1"]) { $0.addPinned("solo", kind: "Deployment", on: ["w-1"]) }
            .check(
                ["w-1"],
                ["pinned-pod w-1: so Deployment shop/solo will be down for \(Self.time)"],
                without: [.singleReplica]
            )
        let down = "pinned-pod w-1: so StatefulSet shop/es will be down for \(Self.time)"
        plan(of: 2, nodes: ["w-1"]) { $0.addPinned("es", on: ["w-1", "w-1"], allowed: 2) }.check(["w-1"], [down, down])
    }

    @Test func `a lack of capacity blocks the node instead of taking a single-pod workload down`() {
        plan(of: 2, nodes: ["w-1"]) {
            $0[node: "w-1"].allocatable.cpu = 8000
            $0.addWorkload("big", on: ["w-1"], cpu: 6000)
        }.check([], ["no-room w-1"])
    }

    @Test func `pods that may wait are not listed as obstacles of a node that other pods block`() {
        let plan = plan(of: 2, nodes: ["w-1"]) {
            $0.addPinned("es", on: ["w-1", "w-1"], allowed: 1)
            $0.addPinned("solo", on: ["w-1"])
        }
        #expect(plan.obstacles.compactMap(\.pod?.name) == ["es-1", "es-2"])
    }

    @Test func `a workflow step that waits for its node is not reported as an outage`() throws {
        let plan = plan(of: 2, nodes: ["w-1"]) {
            $0.addPinned("etl", kind: "Workflow", on: ["w-1"])
            $0["etl-1"].runsToCompletion = true
        }
        let finding = try #require(plan.finding(.pinnedPod))
        #expect(finding.outage == nil && finding.workload == nil)
        #expect(
            finding.message.contains("it must wait for w-1 to return, so it will be unavailable"),
            "\(finding.message)"
        )
    }

    /// The pod is either pinned to its node, or another workload fills the other node.
    @Test(arguments: [Finding.Rule.pinnedPod, .noCapacity])
    func `a waived obstacle reports how long the only pod of a workload is down`(rule: Finding.Rule) {
        let cluster = Cluster.with(nodes: 2) {
            $0.addWorkload("db", on: ["w-1"], cpu: 3000) { if rule == .pinnedPod { $0.pin() } }
            if rule == .noCapacity { $0.addWorkload("web", on: ["w-2"], cpu: 3000) }
        }
        let request = PlanRequest(purpose: .maintenance, nodeNames: ["w-1"])
        let plan = fullPlan(cluster, MaintenancePolicy(waivers: [Waiver(rule, "shop/db")]), request)
        #expect(plan.finding(rule)?.outage == "for \(Self.time)")
    }

    /// A waiver includes the node in the plan, but the node stays cordoned afterwards.
    @Test(arguments: ["run-1", "kim@bastion"]) func `no pod waits for a node that others keep cordoned`(owner: String) {
        let cluster = Cluster.with(nodes: 2) {
            $0.addPinned("db", on: ["w-1"])
            ($0[node: "w-1"].unschedulable, $0[node: "w-1"].cordonOwner) = (true, owner)
        }
        let policy = MaintenancePolicy(waivers: [Waiver(.externalCordon, "w-1")])
        let request = PlanRequest(purpose: .maintenance, nodeNames: ["w-1"])
        #expect(fullPlan(cluster, policy, request, run: "run-1").nodes == (owner == "run-1" ? ["w-1"] : []))
        let wave = Wave(number: 1, rounds: 1, nodes: ["w-1"], moves: [move("db-1", "w-1", "w-1")])
        let verifier = PlanVerifier(cluster: cluster, policy: policy, request: request, run: "run-1")
        let violations = verifier.violations(of: Plan([wave], request, policy))
        #expect(violations == (owner == "run-1" ? [] : [refused("db-1", "w-1", .unschedulable)]))
    }

    @Test(arguments: [true, false])
    func `pods wait for a node that is drained by hand, and none for one that is replaced`(comesBack: Bool) {
        let cluster = Cluster.with(nodes: 3) { $0.addAntiAffinePods(on: ["w-1", "w-2", "w-3"]) }
        let request = PlanRequest(purpose: .replace(node: "w-1", with: nil), awaitsUncordon: comesBack)
        let plan = fullPlan(cluster, MaintenancePolicy(), request)
        #expect(plan.nodes == (comesBack ? ["w-1"] : []))
        #expect(plan.violations(on: cluster).isEmpty)
        let message = plan.finding(.podAntiAffinity)?.message ?? ""
        #expect(
            message.hasSuffix("so it will be unavailable until someone uncordons the node") == comesBack,
            "\(message)"
        )
    }
}

extension ClusterBuilder {
    /// Adds pods of `db` on these nodes, with anti-affinity by hostname.
    fileprivate mutating func addAntiAffinePods(on nodeNames: [String]) {
        addWorkload("db", on: nodeNames) { $0.podAntiAffinity = [term("db", hostKey)] }
    }

    /// Adds pods that can run only on their current nodes, and a PDB if `allowed` is given.
    fileprivate mutating func addPinned(
        _ name: String,
        kind: String = "StatefulSet",
        on nodeNames: [String],
        allowed: Int? = nil
    ) {
        addWorkload(name, kind: kind, on: nodeNames) { $0.pin() }
        if let allowed { addBudget(name, app: name, .maxUnavailable(.count(allowed))) }
    }
}
