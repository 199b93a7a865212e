import ClusterModel
import NodeAPI
import PlanModel
import Rollout
import Testing

@testable import Operations

struct MethodPlannerTests {
    private static let nodes = ["a", "b", "c", "d"]

    /// Each node has a replica of `web`, and `b` also has the only pod of `solo`.
    private func methods(
        alwaysDrain: Bool = false,
        _ change: (inout [String: MachineObservation]) -> Void = { _ in }
    ) -> [MaintenanceMethod?] {
        planned(alwaysDrain: alwaysDrain, change).map { methods in
            Self.nodes.map { node in methods.groups.first { $0.nodes.contains(node) }?.method }
        } ?? []
    }

    private func planned(
        alwaysDrain: Bool = false,
        _ change: (inout [String: MachineObservation]) -> Void = { _ in }
    ) -> PlannedMethods? {
        func pod(_ app: String, on node: String) -> Pod {
            let workload = WorkloadID(kind: "Deployment", namespace: "shop", name: app)
            let id = PodID(namespace: "shop", name: "\(app)-\(node)")
            return Pod(id: id, node: node, owner: OwnerReference(kind: "ReplicaSet", name: app), workload: workload)
        }
        let cluster = Cluster(
            nodes: Self.nodes.map { Node(name: $0, allocatable: ResourceAmounts(pods: 10)) },
            pods: Self.nodes.map { pod("web", on: $0) } + [pod("solo", on: "b")]
        )
        var plan = Plan(
            request: PlanRequest(purpose: .maintenance),
            policy: MaintenancePolicy(),
            createdAt: Instant(milliseconds: 0),
            waves: zip(1..., Self.nodes).map { Wave(number: $0, rounds: 1, nodes: [$1], moves: []) },
            findings: [],
            bounds: WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0)
        )
        plan.policy.alwaysDrain = alwaysDrain
        var observations = Dictionary(uniqueKeysWithValues: Self.nodes.map { ($0, MachineObservation()) })
        change(&observations)
        return MethodPlanner(plan, in: cluster, observations).methods
    }

    @Test func `the first node is drained, and the trial has no last healthy pod`() {
        #expect(methods() == [.drain, .inPlace, .inPlace, .inPlace])
        #expect(planned()?.trialNodes == ["c"])
    }

    @Test func `each node gets the lightest method that its machine allows`() {
        let chosen = methods {
            $0["a"]?.needsMaintenance = false
            $0["b"]?.willReboot = true
            $0["c"]?.inPlaceObstacle = InPlaceObstacle(.runtime, "kubelet.service", path: "/lib/libz.so")
            $0["d"]?.inPlaceObstacle = InPlaceObstacle(.dependency, "iscsid.service", path: "/lib/libz.so")
        }
        #expect(chosen == [.nothing, .drainAndReboot, .drain, .drainAndReboot])
    }

    @Test func `one key drains all nodes`() {
        #expect(methods(alwaysDrain: true) == [.drain, .drain, .drain, .drain])
    }
}
