import ClusterModel
import Foundation
import PlanModel
import Planning
import Simulation
import Testing
import Verifier

@testable import Kubernetes

/// Builds a test cluster from JSON objects in the format of `kubectl get … -o json`. The objects are read like a
/// snapshot.
struct TestCluster: Sendable {
    var objects: [FakeAPIJSONValue] = []
    /// Additional documents of the snapshot, such as the output of other commands.
    var documents: [FakeAPIJSONValue] = []
    /// The time at which plans are made.
    var now = Instant(milliseconds: 0)
    /// The names of objects that a test tried to change, but that do not exist.
    private var unknownNames: [String] = []

    /// Creates the nodes `w-1`, `w-2` and so on.
    init(workers: Int = 0) { self = nodes((0..<workers).map { "w-\($0 + 1)" }) }

    func changed(_ change: (inout TestCluster) -> Void) -> TestCluster {
        var situation = self
        change(&situation)
        return situation
    }

    /// Applies `add` for each item.
    func each<Items: Sequence>(_ items: Items, _ add: (TestCluster, Items.Element) -> TestCluster) -> TestCluster {
        items.reduce(self, add)
    }

    /// Sets the value at a path such as `spec.taints` in the last object with this name. Nil removes the value.
    func with(_ name: String, _ path: String, _ value: FakeAPIJSONValue?) -> TestCluster {
        changing(name, path) { _ in value }
    }

    /// Adds fields at a path in the last object with this name.
    func with(_ name: String, _ path: String, adding members: FakeAPIJSONValue) -> TestCluster {
        changing(name, path) { ($0 ?? [:]).and(members) }
    }

    /// Removes the objects with this name or kind.
    func without(_ word: FakeAPIJSONValue) -> TestCluster {
        changed { $0.objects.removeAll { $0["kind"] == word || $0["metadata", "name"] == word } }
    }

    private func changing(
        _ name: String,
        _ path: String,
        _ change: (FakeAPIJSONValue?) -> FakeAPIJSONValue?
    ) -> TestCluster {
        func walk(_ value: FakeAPIJSONValue?, _ keys: ArraySlice<Substring>) -> FakeAPIJSONValue? {
            guard let key = keys.first.map(String.init) else { return change(value) }
            var object = value ?? [:]
            object[key] = walk(object[key], keys.dropFirst())
            return object
        }
        guard let index = objects.lastIndex(where: { $0["metadata", "name"]?.string == name }) else {
            return changed { $0.unknownNames.append(name) }
        }
        return changed { $0.objects[index] = walk(objects[index], path.split(separator: ".")[...]) ?? .null }
    }

    /// Parses the objects with the production snapshot reader.
    func cluster() throws -> Cluster { try collector().cluster() }

    private func collector(keepsObjects: Bool = false) throws -> KubernetesObjectCollector {
        #expect(unknownNames.isEmpty)
        let list: FakeAPIJSONValue = ["apiVersion": "v1", "kind": "List", "items": .array(objects)]
        var collector = KubernetesObjectCollector(keepsObjects: keepsObjects)
        for document in [list] + documents {
            try document.bytes.withUnsafeBytes { try SnapshotReader.read($0, "situation", into: &collector) }
        }
        return collector
    }

    /// Makes a plan, and expects the same plan from a snapshot that is taken of this cluster.
    func plan(_ request: PlanRequest, _ policy: MaintenancePolicy = MaintenancePolicy()) throws -> Plan {
        let plan = Self.plan(request, policy, on: try cluster(), at: now)
        try expectSamePlan(from: KubernetesSnapshot(try collector(keepsObjects: true)), as: plan)
        return plan
    }

    static func plan(_ request: PlanRequest, _ policy: MaintenancePolicy, on cluster: Cluster, at now: Instant) -> Plan
    {
        Planner(cluster: cluster, policy: policy, request: request, createdAt: now).plan()
    }

    func verifier(of plan: Plan) throws -> PlanVerifier {
        PlanVerifier(cluster: try cluster(), policy: plan.policy, request: plan.request)
    }

    /// Returns the violations that the verifier finds in a plan for this cluster.
    func violations(against plan: Plan) throws -> [PlanViolation] { try verifier(of: plan).violations(of: plan) }
}
