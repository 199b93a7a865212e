import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

/// Tests which nodes may start while other nodes are in maintenance. All rules apply except capacity.
struct VerifierAdmissionTests {
    private func admissible(
        _ candidates: [String],
        beside out: [String] = [],
        draining: [String] = [],
        policy: MaintenancePolicy = MaintenancePolicy(maxOut: .count(3)),
        in cluster: Cluster
    ) -> [String] {
        PlanVerifier(cluster: cluster, policy: policy, request: PlanRequest(purpose: .maintenance))
            .nodesSafeToDrain(
                among: candidates,
                whileUnavailable: out,
                draining: draining,
                at: Instant(milliseconds: 0)
            )
    }

    @Test func `nodes are admitted up to maxOut, including those already out`() {
        let cluster = Cluster.with(nodes: 6)
        #expect(admissible(["w-2", "w-3", "w-4"], beside: ["w-1"], in: cluster) == ["w-2", "w-3"])
    }

    @Test func `nodes that share a PDB are admitted only while it allows all their evictions`() {
        let cluster = Cluster.with(nodes: 6) {
            $0.addWorkload("web", on: ["w-1", "w-2", "w-3", "w-4"])
            $0.addBudget("web", app: "web", .maxUnavailable(.count(2)))
        }
        #expect(admissible(["w-1", "w-2", "w-3", "w-5"], in: cluster) == ["w-1", "w-2", "w-5"])
        #expect(admissible(["w-2", "w-3"], beside: ["w-1"], draining: ["w-1"], in: cluster) == ["w-2"])
    }

    @Test func `a node with more pods than their PDB allows at once is admitted only alone`() {
        let cluster = Cluster.with(nodes: 4) {
            $0.addWorkload("web", on: ["w-1", "w-1", "w-2"])
            $0.addBudget("web", app: "web", .maxUnavailable(.count(1)))
        }
        #expect(admissible(["w-1"], in: cluster) == ["w-1"])
        #expect(admissible(["w-1"], beside: ["w-2"], draining: ["w-2"], in: cluster).isEmpty)
        #expect(admissible(["w-2", "w-1"], in: cluster) == ["w-2"])
    }

    @Test func `an externally cordoned node is skipped and blocks no other node`() {
        let cluster = Cluster.with(nodes: 3) { $0[node: "w-1"].unschedulable = true }
        #expect(admissible(["w-1", "w-2"], in: cluster) == ["w-2"])
    }
}
