import ClusterModel
import Simulation

/// Checks every granted eviction against the PDBs with its own pod counts. Uses neither the run's code nor the PDB
/// status.
struct PDBViolationChecker {
    private(set) var violations: [String] = []
    private(set) var evictions = 0
    /// For each PDB, the previous number of required pods and until when it applies. Controllers need time to notice a
    /// change.
    private var before: [ObjectKey: (Int, until: Instant)] = [:]

    /// Call before a PDB or workload changes. For one second, the less strict of the old and new values applies.
    mutating func expectChange(in cluster: FakeKubernetes) {
        for (key, budget) in cluster.objects(.budget) {
            before[key] = (Self.desired(budget, key.namespace, cluster), cluster.now + .seconds(1))
        }
    }

    /// Call when a machine fails. For one second, its pods may still count as healthy.
    mutating func expectLoss(of node: String, in cluster: FakeKubernetes) {
        for (key, budget) in cluster.objects(.budget) {
            let lost = cluster.objects(.pod).count { name, pod in
                name.namespace == key.namespace && pod.app == budget.selectedApp && pod.nodeName == node && pod.isReady
            }
            let known = before[key].flatMap { cluster.now <= $0.until ? $0.0 : nil }
            let desired = min(known ?? .max, Self.desired(budget, key.namespace, cluster))
            before[key] = (desired - lost, cluster.now + .seconds(1))
        }
    }

    /// Call when the controllers resume. Until they have updated the PDBs, the API server grants evictions by outdated
    /// numbers.
    mutating func expectCatchingUp(in cluster: FakeKubernetes) {
        for (key, _) in cluster.objects(.budget) { before[key] = (0, cluster.now + .seconds(1)) }
    }

    /// Records a granted eviction, with the violations that were found for it.
    mutating func granted(_ found: [String]) {
        evictions += 1
        violations += found
    }

    /// Returns the PDB violations that evicting this pod would cause now.
    func violationsIfEvicted(at key: ObjectKey, _ pod: FakeAPIJSONValue, in cluster: FakeKubernetes) -> [String] {
        guard pod.condition("Ready") == "True", !pod.isTerminating else { return [] }
        var broken: [String] = []
        let siblings = cluster.objects(.pod).filter { $0.key.namespace == key.namespace && $0.object.app == pod.app }
        let healthy = siblings.count { $0.object.isReady }
        for (name, budget) in cluster.objects(.budget) {
            guard name.namespace == key.namespace, budget.selectedApp == pod.app else { continue }
            var desired = Self.desired(budget, key.namespace, cluster)
            if let (earlier, until) = before[name], cluster.now <= until { desired = min(desired, earlier) }
            // The pod counts among the healthy pods only while it is not terminating.
            let left = siblings.contains { $0.key == key && $0.object.isReady } ? healthy - 1 : healthy
            if left < desired {
                broken.append("\(cluster.now): \(key) left \(name) with \(left) healthy pods of \(desired)")
            }
        }
        return broken
    }

    private static func desired(_ budget: FakeAPIJSONValue, _ namespace: String, _ cluster: FakeKubernetes) -> Int {
        let app = budget.selectedApp ?? ""
        let replicas =
            [ResourceKind.deployment, .statefulSet].lazy
            .compactMap { cluster.object($0, ObjectKey(namespace: namespace, name: app))?["spec", "replicas"]?.integer }
            .first ?? 0
        guard let (isMinimum, text) = budget.rule else { return 0 }
        let isPercent = text.hasSuffix("%")
        let number = Int(isPercent ? String(text.dropLast()) : text) ?? 0
        let amount = isPercent ? (replicas * number + 99) / 100 : number
        return isMinimum ? amount : max(0, replicas - amount)
    }
}
