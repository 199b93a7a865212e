import ClusterModel

@testable import Simulation

extension FakeKubernetes {
    /// Returns a snapshot built directly from the stored objects. Serializing JSON would be too slow for 1,000 runs.
    func directSnapshot() -> Cluster {
        let workloads = [ResourceKind.deployment, .statefulSet].flatMap { kind in
            objects(kind).map { entry in
                Workload(
                    id: WorkloadID(kind: kind.rawValue, namespace: entry.key.namespace, name: entry.key.name),
                    replicas: entry.object["spec", "replicas"]?.integer
                )
            }
        }
        return Cluster(
            nodes: objects(.node).map { Self.node($0.key.name, $0.object) },
            pods: objects(.pod).map { Self.pod($0.key, $0.object) },
            workloads: workloads,
            budgets: objects(.budget).compactMap { Self.budget($0.key, $0.object) }
        )
    }

    /// Handles an API request synchronously. A PATCH is a JSON merge patch.
    @discardableResult
    mutating func send(_ method: String, _ target: String, _ json: FakeAPIJSONValue = [:]) -> FakeAPIResponse {
        let type = method == "PATCH" ? "application/merge-patch+json" : "application/json"
        let request = FakeAPIRequest(method: method, target: target, headers: [("Content-Type", type)], json: json)
        return handle(request, now: now)
    }

    /// Returns a cluster of five large nodes with these objects in a steady state. Its clock starts on a Monday.
    static func fiveNodeCluster(with objects: [FakeAPIObject]) -> FakeKubernetes {
        var cluster = FakeKubernetes(seed: 1, startingAt: Instant(milliseconds: 1_795_392_000_000))
        for number in 1...5 { cluster.create(.node(name: "n\(number)", zone: "a", cpu: "8", memory: "32Gi")) }
        for object in objects { cluster.create(object) }
        cluster.advanceUntilIdle()
        return cluster
    }

    private static func node(_ name: String, _ json: FakeAPIJSONValue) -> Node {
        var node = Node(
            name: name,
            labels: Dictionary(uniqueKeysWithValues: json["metadata", "labels"]?.stringMembers.map { ($0, $1) } ?? []),
            unschedulable: json["spec", "unschedulable"]?.bool ?? false,
            cordonOwner: json["metadata", "annotations", Node.cordonOwnerAnnotation]?.string,
            ready: json.condition("Ready") == "True",
            allocatable: ResourceAmounts(json: json["status", "allocatable"])
        )
        let readiness = json["status", "conditions"]?.array?.first { $0["type"]?.string == "Ready" }
        node.heartbeat = readiness?["lastHeartbeatTime"]?.string.flatMap(Instant.init(text:))
        if !node.ready { node.notReadySince = readiness?["lastTransitionTime"]?.string.flatMap(Instant.init(text:)) }
        let hold = json["metadata", "annotations", KeepNodeInServiceAnnotation.annotation]?.string
        node.externalMaintenance = hold.map {
            KeepNodeInServiceAnnotation.parse($0, marker: KeepNodeInServiceAnnotation.annotation)
        }
        return node
    }

    private static func pod(_ key: ObjectKey, _ json: FakeAPIJSONValue) -> Pod {
        let app = json.app
        let owner = json["metadata", "ownerReferences"]?.array?.first
        let kind = owner?["kind"]?.string
        let workload = kind.map {
            WorkloadID(kind: $0 == "ReplicaSet" ? "Deployment" : $0, namespace: key.namespace, name: app)
        }
        return Pod(
            id: PodID(namespace: key.namespace, name: key.name),
            uid: json.uid,
            labels: ["app.kubernetes.io/name": app],
            node: json.nodeName,
            phase: json["status", "phase"]?.string.flatMap(Pod.Phase.init) ?? .pending,
            ready: json.condition("Ready") == "True",
            terminating: json.isTerminating,
            requests: ResourceAmounts(podSpec: json["spec"] ?? [:]),
            owner: kind.map { OwnerReference(kind: $0, name: owner?["name"]?.string ?? "") },
            workload: workload
        )
    }

    private static func budget(_ key: ObjectKey, _ json: FakeAPIJSONValue) -> DisruptionBudget? {
        guard let app = json.selectedApp,
            let (isMinimum, text) = json.rule, let value = CountOrPercent(text)
        else { return nil }
        let status = json["status"]
        return DisruptionBudget(
            id: BudgetID(namespace: key.namespace, name: key.name),
            selector: LabelSelector(matchLabels: ["app.kubernetes.io/name": app]),
            rule: isMinimum ? .minAvailable(value) : .maxUnavailable(value),
            status: DisruptionBudget.Status(
                disruptionsAllowed: status?["disruptionsAllowed"]?.integer ?? 0,
                currentHealthy: status?["currentHealthy"]?.integer ?? 0,
                desiredHealthy: status?["desiredHealthy"]?.integer ?? 0,
                expectedPods: status?["expectedPods"]?.integer ?? 0,
                isCurrent: status?["observedGeneration"] == json["metadata", "generation"]
            )
        )
    }
}

extension FakeAPIJSONValue {
    var app: String { self["metadata", "labels", "app.kubernetes.io/name"]?.string ?? "" }
    /// The app that this PDB selects.
    var selectedApp: String? { self["spec", "selector", "matchLabels", "app.kubernetes.io/name"]?.string }

    /// The rule of this PDB: whether it is `minAvailable`, and its value, such as `2` or `25%`.
    var rule: (isMinimum: Bool, value: String)? {
        func text(_ key: String) -> String? {
            self["spec", key].flatMap { value in value.string ?? value.integer.map { "\($0)" } }
        }
        if let value = text("minAvailable") { return (true, value) }
        return text("maxUnavailable").map { (false, $0) }
    }
}
