import ClusterModel
import TestSupport
import Testing

@testable import Kubernetes

/// Compares two methods of building a cluster: `WatchEventMapper` applies changes, and `KubernetesObjectCollector`
/// reads all objects at once.
struct WatchConsistencyTests {
    @Test(arguments: 1...UInt64(TestThoroughness.cases(10, of: 100)))
    func `after every change, the watched cluster equals a freshly listed one`(seed: UInt64) throws {
        var world = RandomObjectStore(random: SplitMix(seed: seed))
        for _ in 0..<10 { _ = world.change(world.someKind()) }
        let mapper = WatchEventMapper(try world.listed())
        var live = try world.listed().cluster()
        for step in 1...50 {
            let kind = world.someKind()
            let changes: [ClusterChange]
            if step % 5 == 0 {
                // Simulate changes that the watch has missed.
                for _ in 0..<3 { _ = world.change(kind) }
                changes = mapper.changes(relisting: KubernetesObjectType(kind: kind), try world.listed(kind))
            } else {
                let (json, gone) = world.change(kind)
                changes = try mapper.receive(kind, json, gone: gone)
            }
            for change in changes { live.apply(change) }
            try #require(live.differences(from: world.listed().cluster()) == [], "step \(step), a \(kind)")
        }
    }

    private static let starts = #""annotations":{"evenkeel.io/move":"start-first"}"#
    private static let grown =
        #""template":{"spec":{"containers":[{"name":"c","resources":{"requests":{"cpu":"2"}}}]}}"#

    private static let followers: [(String, String, String)] = [
        ("the pod's workload", "ReplicaSet", object("set", owner("Deployment", "other"))),
        ("the pod's successor", "ReplicaSet", object("set", owner("Deployment", "web"), spec: grown)),
        ("whether the pod starts first", "Deployment", object("web", starts, spec: "")),
        ("an adopted ReplicaSet is no workload any more", "ReplicaSet", object("alone", owner("Deployment", "web"))),
    ]

    @Test(arguments: followers)
    func `values that are derived from a controller are updated when it changes`(
        what: String,
        kind: String,
        json: String
    ) throws {
        let pod = object("p", owner("ReplicaSet", "set"), spec: #""containers":[{"name":"c"}]"#)
        let sets = [("ReplicaSet", object("set", owner("Deployment", "web"))), ("ReplicaSet", object("alone"))]
        let objects = [("Deployment", object("web", spec: "")), ("Pod", pod)] + sets
        var live = try KubernetesObjectCollector(reading: objects).cluster()
        for change in try WatchEventMapper(KubernetesObjectCollector(reading: objects)).receive(kind, json) {
            live.apply(change)
        }
        let fresh = try KubernetesObjectCollector(reading: objects + [(kind, json)]).cluster()
        #expect(live.differences(from: fresh) == [], "\(what)")
    }
}

extension Cluster {
    fileprivate func differences(from other: Cluster) -> [String] {
        let parts = [
            "nodes": nodes == other.nodes, "pods": pods == other.pods, "workloads": workloads == other.workloads,
            "budgets": budgets == other.budgets,
        ]
        return parts.filter { !$0.value }.keys.sorted()
    }
}

/// A few objects of each kind that are randomly created, changed and deleted.
private struct RandomObjectStore {
    var random: SplitMix
    /// The JSON of each object, indexed by kind and name.
    var objects: [String: [String: String]] = [:]

    private static let names = [
        "Node": ["n1", "n2"], "Pod": ["p1", "p2", "p3", "p4"], "PodDisruptionBudget": ["b1", "b2"],
        "Deployment": ["web"], "ReplicaSet": ["web-1", "web-2", "argo-1", "argo-2", "alone"],
        "StatefulSet": ["db"], "DaemonSet": ["agent"], "Job": ["etl"],
    ]
    /// The owners of the ReplicaSets, indexed by name prefix.
    private static let replicaSetOwners: [Substring: String] = [
        "web": owner("Deployment", "web"), "argo": owner("Rollout", "argo"),
    ]

    /// Lists the objects of one kind, or of all kinds.
    func listed(_ only: String? = nil) throws -> KubernetesObjectCollector {
        let all = objects.sorted { $0.key < $1.key }.flatMap { kind, named in named.values.sorted().map { (kind, $0) } }
        return try KubernetesObjectCollector(reading: all.filter { only == nil || $0.0 == only })
    }

    mutating func someKind() -> String { pick(Self.names.keys.sorted() + ["Pod", "Pod", "ReplicaSet"]) }

    /// Creates, changes or deletes an object, and returns it as a watch would.
    mutating func change(_ kind: String) -> (json: String, gone: Bool) {
        let name = pick(Self.names[kind, default: []])
        if random.below(3) == 0, let last = objects[kind]?.removeValue(forKey: name) { return (last, true) }
        let json = make(kind, name)
        objects[kind, default: [:]][name] = json
        return (json, false)
    }

    private mutating func make(_ kind: String, _ name: String) -> String {
        let labels = #"{"app":"\#(pick(["x", "y"]))","pod-template-hash":"1"}"#
        let containers = #""containers":[{"name":"c","resources":{"requests":{"cpu":"\#(pick([1, 2]))"}}}]"#
        var metadata = #""uid":"u\#(pick([1, 2]))","labels":\#(labels)"#
        let spec: String
        switch kind {
        case "Node": spec = #""unschedulable":\#(pick([true, false]))"#
        case "PodDisruptionBudget": spec = #""minAvailable":\#(pick([1, 2])),"selector":{"matchLabels":\#(labels)}"#
        case "Pod":
            let maker = pick(["ReplicaSet", "ReplicaSet", "StatefulSet", "DaemonSet", "Job"])
            metadata += "," + owner(maker, pick(Self.names[maker, default: []]))
            spec = #""nodeName":"\#(pick(["n1", "n2"]))",\#(containers)"#
        default:
            if kind == "ReplicaSet", let whole = Self.replicaSetOwners[name.dropLast(2)] { metadata += "," + whole }
            metadata += #","annotations":{"evenkeel.io/move":"\#(pick(["start-first", "stop-first"]))"}"#
            let template = #"{"metadata":{"labels":\#(labels)},"spec":{\#(containers)}}"#
            spec = #""replicas":\#(pick([0, 1, 1, 3])),"backoffLimit":\#(pick([0, 6])),"template":\#(template)"#
        }
        let status = #"{"phase":"Running","conditions":[{"type":"Ready","status":"\#(pick(["True", "False"]))"}]}"#
        return #"{"metadata":{"namespace":"a","name":"\#(name)",\#(metadata)},"spec":{\#(spec)},"status":\#(status)}"#
    }

    private mutating func pick<Value>(_ values: [Value]) -> Value { values[random.below(values.count)] }
}
