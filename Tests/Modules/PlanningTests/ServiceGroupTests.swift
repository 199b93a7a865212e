import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

/// Tests service groups: single-pod workloads behind one Service, such as a quorum of three StatefulSets.
struct ServiceGroupTests {
    private static let name = "StatefulSet shop/a and 2 others"

    /// A cluster of four nodes, with the pods of `a`, `b` and `c` on the given nodes.
    ///
    /// - Parameter pinned: True if each pod can run only on its current node.
    private func quorum(on nodeNames: [String], pinned: Bool = false) -> Cluster {
        let cluster = Cluster.with(nodes: 4) { builder in
            for (name, nodeName) in zip(["a", "b", "c"], nodeNames) {
                builder.addWorkload(name, kind: "StatefulSet", on: [nodeName]) { if pinned { $0.pin() } }
            }
        }
        return cluster.withServiceGroup
    }

    @Test func `members are evicted one at a time, and a plan that evicts them together is rejected`() {
        let cluster = quorum(on: ["w-1", "w-2", "w-3"])
        var plan = plan(cluster, maxOut: 3, nodes: ["w-1", "w-2", "w-3"])
        #expect(plan.waves.map(\.rounds) == [3])
        let use = DisruptionBudgetUsage(budget: Self.name, evictions: 3, allowed: 1, isDefault: true)
        #expect(plan.waves.map(\.budgets) == [[use]])
        #expect(plan.violations(on: cluster).isEmpty)
        plan.waves[0].rounds = 1
        let violation = PlanViolation.budget(Self.name, evictions: 3, allowed: 1, rounds: 1, isDefault: true, wave: 1)
        #expect(plan.violations(on: cluster).contains(violation))
    }

    @Test func `members that wait for their nodes are never down together`() {
        let cluster = quorum(on: ["w-1", "w-2", "w-3"], pinned: true)
        var plan = plan(cluster, maxOut: 4)
        #expect(plan.nodes.count == 4)
        #expect(plan.waves.allSatisfy { $0.moves.count < 2 })
        #expect(plan.violations(on: cluster).isEmpty)
        let moves = [move("a-1", "w-1", "w-1"), move("b-1", "w-2", "w-2")]
        plan.waves = [Wave(number: 1, rounds: 2, nodes: ["w-1", "w-2"], moves: moves)]
        let violation = PlanViolation.move(shop("a-1"), .waitsDuringEviction(shop("b-1")), wave: 1)
        #expect(plan.violations(on: cluster).contains(violation))
    }

    @Test(arguments: [true, false]) func `a node with two members can still be drained`(pinned: Bool) {
        let cluster = quorum(on: ["w-1", "w-1", "w-2"], pinned: pinned)
        let plan = plan(cluster, nodes: ["w-1"])
        #expect(plan.waves.map(\.rounds) == [2])
        #expect(plan.obstacles.isEmpty)
        #expect(plan.violations(on: cluster).isEmpty)
    }

    @Test func `no healthy member is evicted while another member is not Ready`() {
        var cluster = quorum(on: ["w-1", "w-2", "w-3"])
        var pod = cluster.pods[1]
        pod.ready = false
        cluster.apply(.pod(pod))
        let plan = plan(cluster, maxOut: 4)
        #expect(plan.nodes(.exhaustedBudget).sorted() == ["w-1", "w-3"])
        let finding = plan.finding(.exhaustedBudget)
        #expect(finding?.message.contains("default budget for \(Self.name) combined (") == true)
        let wait = "wait for shop/b-1 to become Ready, or fix it if it does not recover"
        #expect(finding?.fix == wait)
        #expect(plan.violations(on: cluster).isEmpty)
    }

    @Test func `a member without a pod counts as unavailable`() {
        let whole = quorum(on: ["w-1", "w-2", "w-3"])
        let cluster = whole.withPods(whole.pods.filter { $0.id.name != "b-1" })
        #expect(
            PlanVerifier.DisruptionBudgetCalculator(cluster: cluster, defaultBudget: .count(1)).limits.map(\.allowed)
                == [0]
        )
        #expect(Set(plan(cluster).nodes) == ["w-2", "w-4"])
    }
}
