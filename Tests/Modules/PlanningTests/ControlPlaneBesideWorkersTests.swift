import ClusterModel
import PlanModel
import Planning
import TestSupport
import Testing
import Verifier

struct ControlPlaneBesideWorkersTests {
    private func patch(_ change: (inout Cluster) -> Void = { _ in }) -> (plan: Plan, cluster: Cluster) {
        var cluster = Cluster.with(nodes: 10) { $0.addControlPlane() }
        change(&cluster)
        var policy = MaintenancePolicy(maxOut: .count(3))
        policy.controlPlaneBesideWorkers = cluster.spareControlPlaneNodes
        let request = PlanRequest(purpose: .maintenance)
        var planner = Planner(cluster: cluster, policy: policy, request: request, createdAt: Instant(milliseconds: 0))
        planner.startsWithWorker = true
        return (planner.plan(), cluster)
    }

    private func roles(_ plan: Plan) -> [String] {
        plan.waves.map { $0.nodes.map { $0.hasPrefix("cp-") ? $0 : "w" }.sorted().joined(separator: " ") }
    }

    @Test func `after the first worker, each wave has one control-plane node, and the leader comes last`() {
        let (plan, cluster) = patch { $0.leaders = ["cp-1"] }
        #expect(roles(plan) == ["w", "cp-2 w w", "cp-3 w w", "cp-1 w w", "w w w"])
        #expect(plan.violations(on: cluster) == [] && plan.bounds.waves == 5)
    }

    @Test func `the node of Evenkeel's own connection goes alone`() {
        let (plan, cluster) = patch { $0.connectedHost = "cp-2.example.com" }
        #expect(roles(plan).filter { $0.contains("cp-") } == ["cp-1 w w", "cp-2", "cp-3 w w"])
        #expect(plan.violations(on: cluster) == [])
    }

    @Test(
        arguments: [{ $0.connectedHost = "127.0.0.1" }, { $0.apply(.nodeGone("cp-3")) }]
            as [@Sendable (inout Cluster) -> Void]
    )
    func `all go alone behind a loopback address, and if only two serve the API`(
        change: @Sendable (inout Cluster) -> Void
    ) {
        #expect(roles(patch(change).plan).filter { $0.contains("cp-") }.allSatisfy { !$0.contains("w") })
    }

    @Test func `the verifier refuses a shared wave before the first worker, and in a plan that does not allow it`() {
        var (plan, cluster) = patch()
        var first = plan
        first.waves.removeFirst()
        #expect(first.violations(on: cluster) == [.controlPlane(.withWorkers("cp-1"), wave: 2)])
        plan.policy.controlPlaneBesideWorkers.remove("cp-2")
        #expect(plan.violations(on: cluster) == [.controlPlane(.withWorkers("cp-2"), wave: 3)])
    }
}
