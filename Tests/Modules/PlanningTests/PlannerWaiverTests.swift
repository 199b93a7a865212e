import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

@Suite struct PlannerWaiverTests {

    private func plan(
        _ cluster: Cluster,
        _ waivers: [(Finding.Rule, String)],
        until expires: Int64 = 2_000,
        purpose: PlanRequest.PlanKind = .maintenance,
        nodes: [String]? = ["w-1"]
    ) -> Plan {
        let policy = MaintenancePolicy(maxOut: .count(2), waivers: waivers.map { Waiver($0, $1, until: expires) })
        return hop(cluster, policy, PlanRequest(purpose: purpose, nodeNames: nodes), at: 1_000)
    }

    /// An obstacle, the subject of its waiver, and the node where the pod ends up.
    struct ObstacleCase: Sendable, CustomTestStringConvertible {
        var rule: Finding.Rule
        var subject: String
        var target: String?
        var build: @Sendable (inout ClusterBuilder) -> Void

        var testDescription: String { "\(rule.rawValue) of \(subject)" }
    }

    private static func addUnderTwoBudgets(replicas: Int, _ builder: inout ClusterBuilder) {
        builder.addWorkload("web", on: Array(["w-1", "w-2"].prefix(replicas)))
        for name in ["a", "b"] { builder.addBudget(name, app: "web", .maxUnavailable(.count(replicas))) }
    }

    static let cases = [
        ObstacleCase(rule: .impossibleBudget, subject: "shop/web", target: "w-2") {
            $0.addWorkload("web", on: ["w-1"])
            $0.addBudget("web", app: "web", .minAvailable(.count(1)))
        },
        ObstacleCase(rule: .unhealthyPods, subject: "shop/web", target: "w-2") {
            $0.addWorkload("web", on: ["w-1", "w-2", "w-2"])
            for pod in ["web-1", "web-2"] { $0[pod].ready = false }
            $0.addBudget("web", app: "web", .minAvailable(.count(2)))
        },
        ObstacleCase(rule: .twoBudgets, subject: "shop/web-1", target: "w-2") { addUnderTwoBudgets(replicas: 2, &$0) },
        ObstacleCase(rule: .twoBudgets, subject: "shop/b", target: "w-2") { addUnderTwoBudgets(replicas: 1, &$0) },
        ObstacleCase(rule: .barePod, subject: "shop/debug", target: "w-1") { $0.addPod("debug", on: "w-1") },
        ObstacleCase(rule: .barePod, subject: "w-1", target: "w-1") { $0.addPod("debug", on: "w-1") },
        ObstacleCase(rule: .pinnedPod, subject: "shop/db-1", target: "w-1") {
            // The pod may not wait without a waiver, because its replacement must run before it stops.
            $0.addWorkload("db", on: ["w-1"]) { pod in
                pod.pin()
                pod.waitsForReplacement = true
            }
        },
        ObstacleCase(rule: .noCapacity, subject: "shop/big-1", target: "w-1") {
            $0.addWorkload("big", on: ["w-1"], cpu: 3000)
            $0.addWorkload("full", kind: "DaemonSet", on: ["w-2"], cpu: 3000)
        },
        ObstacleCase(rule: .externalCordon, subject: "w-1") { $0[node: "w-1"].unschedulable = true },
        ObstacleCase(rule: .nodeNotReady, subject: "w-1") { $0[node: "w-1"].ready = false },
    ]

    @Test(arguments: cases)
    func `an obstacle that is waived becomes a warning`(example: ObstacleCase) {
        let cluster = Cluster.with(nodes: 2, example.build)
        let without = plan(cluster, [])
        #expect(without.obstacles.map(\.rule) == [example.rule])
        #expect(without.waves.isEmpty)
        let plan = plan(cluster, [(example.rule, example.subject)])
        #expect(plan.obstacles.isEmpty)
        #expect(plan.nodes == ["w-1"])
        #expect(plan.waves.flatMap(\.moves).map(\.to) == (example.target.map { [$0] } ?? []))
        let warning = plan.findings.first { $0.rule == example.rule && $0.severity == .warning }
        let end = "; waived until 1970-01-01T00:00:02Z: agreed"
        #expect(warning?.message.hasSuffix(end) == true, "\(warning as Any)")
        #expect(plan.finding(.expiredWaiver) == nil)
        let late = self.plan(cluster, [(example.rule, example.subject)], until: 1_000)
        #expect(late.obstacles.map(\.rule) == [example.rule])
        #expect(late.finding(.expiredWaiver)?.severity == .warning)
        let proposed = without.obstacles.compactMap { finding in finding.subject.map { (finding.rule, $0) } }
        let agreed = self.plan(cluster, proposed)
        #expect(!proposed.isEmpty && agreed.obstacles.isEmpty && agreed.nodes == ["w-1"])
    }

    /// Both replicas are on the only node that fits them. While one waits for the node, a PDB of 1 blocks the other.
    /// The default budget does not block it.
    @Test(arguments: [nil, 1, 2]) func `no waiver is suggested if the PDB has to allow more disruptions`(own: Int?) {
        let cluster = Cluster.with(nodes: 2) {
            $0[node: "w-1"].labels["gpu"] = "yes"
            $0.addWorkload("ai", on: ["w-1", "w-1"]) { $0.nodeSelector = ["gpu": "yes"] }
            if let own { $0.addBudget("ai", app: "ai", .maxUnavailable(.count(own))) }
        }
        let plan = plan(cluster, [])
        #expect(plan.nodes == (own == 1 ? [] : ["w-1"]))
        #expect(plan.obstacles.map(\.rule) == (own == 1 ? [.pinnedPod, .pinnedPod] : []))
        let fix =
            #"relax the PDB shop/ai to allow 2 unavailable at a time: kubectl -n shop patch pdb ai -p '{"spec":{"maxUnavailable":2}}'"#
        #expect(plan.obstacles.allSatisfy { $0.subject == nil && $0.fix.hasSuffix(fix) })
    }

    @Test(arguments: [true, false])
    func `a pod whose replacement is too big for its node cannot wait for it, even with a waiver`(isWaived: Bool) {
        let cluster = Cluster.with(nodes: 2) {
            $0.addWorkload("big", on: ["w-1"]) { $0.changeReplacement { $0.requests.cpu = 6000 } }
        }
        let plan = plan(cluster, isWaived ? [(.noCapacity, "shop/big")] : [])
        #expect(plan.nodes.isEmpty)
        #expect(plan.obstacles.map(\.rule) == [.noCapacity])
        #expect(plan.obstacles.first?.subject == nil)
        #expect(
            plan.obstacles.first?.message.contains("its replacement pod requests more resources than that node has")
                == true
        )
    }

    /// The node has lost a label, has a new taint, or has an external cordon.
    @Test(arguments: ["label", "taint", "cordon"])
    func `no waiver lets a pod wait for a node that does not take it back`(change: String) throws {
        let cluster = Cluster.with(nodes: 2) {
            $0.addWorkload("db", on: ["w-1"]) { $0.nodeSelector = ["pool": "db"] }
            if change != "label" { $0[node: "w-1"].labels["pool"] = "db" }
            if change == "taint" { $0[node: "w-1"].taints = [Taint(key: "new", effect: .noSchedule)] }
            if change == "cordon" { $0[node: "w-1"].unschedulable = true }
        }
        var plan = plan(cluster, [(.pinnedPod, "shop/db"), (.externalCordon, "w-1")])
        let obstacle = try #require(plan.obstacles.first)
        #expect(plan.nodes.isEmpty)
        #expect(plan.obstacles.map(\.rule) == [.pinnedPod] && obstacle.subject == nil)
        let causes = [
            "label": "w-1, because that node lacks the label pool=db",
            "taint": "w-1, because it does not tolerate that node's taint new:NoSchedule",
            "cordon": "w-1, which stays cordoned",
        ]
        #expect(
            obstacle.message.hasSuffix("it also cannot be rescheduled onto \(causes[change] ?? "")"),
            "\(obstacle.message)"
        )
        // The verifier finds the same problem independently.
        plan.waves = [Wave(number: 1, rounds: 1, nodes: ["w-1"], moves: [move("db-1", "w-1", "w-1")])]
        let violations: [String: PlanViolation.DestinationNodeViolation] = [
            "label": .nodeSelector, "taint": .taint(Taint(key: "new", effect: .noSchedule)), "cordon": .unschedulable,
        ]
        #expect(plan.violations(on: cluster) == violations[change].map { [refused("db-1", "w-1", $0)] })
    }

    @Test func `a waiver that matches no obstacle is a note`() {
        let plan = plan(.with(nodes: 2), [(.barePod, "shop/gone")])
        #expect(plan.finding(.expiredWaiver)?.severity == .note)
        #expect(plan.finding(.expiredWaiver)?.message.contains("matches no obstacle") == true)
    }

    @Test func `no waiver is suggested or accepted for an immovable pod`() {
        let cluster = Cluster.with(nodes: 2) {
            let caveat = EvictionRisk.immovable(why: "its update has paused", fix: "finish it")
            $0.addWorkload("web", on: ["w-1"]) { $0.evictionRisks = [caveat] }
        }
        for subject in ["shop/web", "shop/web-1", "w-1"] {
            let plan = plan(cluster, [(.evictionForbidden, subject)])
            #expect(plan.obstacles.map(\.rule) == [.evictionForbidden])
            #expect(plan.obstacles.first?.subject == nil)
            #expect(plan.finding(.expiredWaiver)?.severity == .warning)
            #expect(plan.finding(.expiredWaiver)?.message.contains("has no effect") == true)
        }
    }

    @Test func `a pod that may wait still moves if another node has capacity`() {
        let cluster = Cluster.with(nodes: 2) { $0.addWorkload("web", on: ["w-1"]) }
        #expect(plan(cluster, [(.noCapacity, "shop/web-1")]).waves.flatMap(\.moves).map(\.to) == ["w-2"])
    }

    @Test func `a pod never waits for a node that is being replaced`() {
        let cluster = Cluster.with(nodes: 2) { $0.addWorkload("db", on: ["w-1"]) { $0.pin() } }
        let replace = PlanRequest.PlanKind.replace(node: "w-1", with: nil)
        let plan = plan(cluster, [(.pinnedPod, "shop/db-1")], purpose: replace, nodes: nil)
        #expect(plan.obstacles.map(\.rule) == [.pinnedPod])
        #expect(plan.finding(.expiredWaiver)?.severity == .warning)
        #expect(plan.finding(.expiredWaiver)?.subject == plan.policy.waivers.first?.text)
    }

    @Test func `a pod that waited uses its node's capacity again afterwards`() {
        let cluster = Cluster.with(nodes: 2) {
            $0.addWorkload("db", on: ["w-1"], cpu: 3000) { $0.pin() }
            $0.addWorkload("web", on: ["w-2"], cpu: 3000)
        }
        let plan = plan(cluster, [(.pinnedPod, "shop/db-1")], nodes: nil)
        #expect(plan.nodes == ["w-1"])
        #expect(plan.nodes(.noCapacity) == ["w-2"])
    }
}
