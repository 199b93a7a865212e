import ClusterModel
import Foundation
import Planning
import Simulation
import Testing

@testable import Kubernetes

/// A cluster in a few words, read as a snapshot is: `kubectl get … -o json` gives objects of this form.
struct TestCluster: Sendable {
    var objects: [FakeAPIJSONValue] = []
    /// Beside the list of objects: what other commands wrote.
    var documents: [FakeAPIJSONValue] = []
    /// When plans are made.
    var now = Instant(milliseconds: 0)
    /// Of objects that were to be changed, and are not there.
    private var unknownNames: [String] = []

    /// Nodes `w-1`, `w-2` and so on.
    init(workers: Int = 0) { self = nodes((0..<workers).map { "w-\($0 + 1)" }) }

    func changed(_ change: (inout TestCluster) -> Void) -> TestCluster {
        var situation = self
        change(&situation)
        return situation
    }

    /// With what `add` adds for each of the items.
    func each<Items: Sequence>(_ items: Items, _ add: (TestCluster, Items.Element) -> TestCluster) -> TestCluster {
        items.reduce(self, add)
    }

    /// The last object of this name gets a value at a path such as `spec.taints`; nil removes what is there.
    func with(_ name: String, _ path: String, _ value: FakeAPIJSONValue?) -> TestCluster {
        changing(name, path) { _ in value }
    }

    /// The last object of this name gets more members at a path.
    func with(_ name: String, _ path: String, adding members: FakeAPIJSONValue) -> TestCluster {
        changing(name, path) { ($0 ?? [:]).and(members) }
    }

    /// Without the objects of this name or kind.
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

    /// By the production reader.
    func cluster() throws -> Cluster { try collector().cluster() }

    private func collector(keepsObjects: Bool = false) throws -> ObjectCollector {
        #expect(unknownNames.isEmpty)
        let list: FakeAPIJSONValue = ["apiVersion": "v1", "kind": "List", "items": .array(objects)]
        var collector = ObjectCollector(keepsObjects: keepsObjects)
        for document in [list] + documents {
            try document.bytes.withUnsafeBytes { try SnapshotReader.read($0, "situation", into: &collector) }
        }
        return collector
    }

    /// A snapshot that is taken of the situation has to give the same plan.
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

    /// What the verifier holds against a plan for this cluster.
    func violations(against plan: Plan) throws -> [PlanViolation] { try verifier(of: plan).violations(of: plan) }
}
