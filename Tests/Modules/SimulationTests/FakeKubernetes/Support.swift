import ClusterModel
import Simulation
import Testing

/// The start time of the test clusters: 2026-11-23T06:00:00Z.
let morning = Instant(milliseconds: 1_795_413_600_000)

func node(_ name: String, cpu: String = "4") -> FakeAPIObject { .node(name: name, zone: "a", cpu: cpu) }

/// The Deployment shop/web.
func web(_ replicas: Int, _ pod: FakePodTemplate = FakePodTemplate()) -> FakeAPIObject {
    .deployment("shop", "web", replicas: replicas, pod: pod)
}

/// A cluster with the given objects, after all controllers have finished their work.
func cluster(_ objects: FakeAPIObject..., options: FakeKubernetesOptions = FakeKubernetesOptions()) -> FakeKubernetes {
    var cluster = FakeKubernetes(seed: 1, startingAt: morning, options: options)
    cluster.create(objects)
    cluster.advanceUntilIdle()
    return cluster
}

extension FakeKubernetes {
    @discardableResult
    mutating func send(
        _ method: String,
        _ target: String,
        _ json: FakeAPIJSONValue? = nil,
        headers: [(String, String)] = []
    ) -> FakeAPIResponse {
        let bare = FakeAPIRequest(method: method, target: target, headers: headers)
        let request = json.map { FakeAPIRequest(method: method, target: target, headers: headers, json: $0) } ?? bare
        return handle(request, now: now)
    }

    @discardableResult
    mutating func patch(_ target: String, _ json: FakeAPIJSONValue, _ format: PatchFormat = .merge) -> FakeAPIResponse {
        send("PATCH", target, json, headers: [("Content-Type", format.rawValue)])
    }

    @discardableResult
    mutating func evict(
        _ namespace: String,
        _ name: String,
        options: FakeAPIJSONValue? = nil,
        version: String = "policy/v1"
    ) -> FakeAPIResponse {
        var body: FakeAPIJSONValue = [
            "apiVersion": .string(version), "kind": "Eviction",
            "metadata": ["name": .string(name), "namespace": .string(namespace)],
        ]
        body["deleteOptions"] = options
        return send("POST", "/api/v1/namespaces/\(namespace)/pods/\(name)/eviction", body)
    }

    @discardableResult
    mutating func cordon(_ node: String, _ cordoned: Bool = true) -> FakeAPIResponse {
        patch("/api/v1/nodes/\(node)", ["spec": ["unschedulable": .bool(cordoned)]], .strategic)
    }

    /// Advances the simulated clock.
    mutating func pass(seconds: Double) { advance(to: now + .seconds(seconds)) }

    func nodeObject(_ name: String) -> FakeAPIJSONValue { object(.node, ObjectKey(name: name)) ?? .null }

    /// The pods whose `app.kubernetes.io/name` label is `app`.
    func app(_ app: String) -> [FakeAPIJSONValue] {
        objects(.pod).map(\.object).filter { $0["metadata", "labels", "app.kubernetes.io/name"]?.string == app }
    }

    func budgetStatus(_ namespace: String, _ name: String) -> FakeAPIJSONValue {
        object(.budget, ObjectKey(namespace: namespace, name: name))?["status"] ?? .null
    }

    mutating func watch(_ target: String, headers: [(String, String)] = []) throws -> WatchSubscription {
        guard case .watch(let subscription) = send("GET", target, headers: headers).content else {
            throw NotAWatchError()
        }
        return subscription
    }

    /// Polls the watch and decodes its new events.
    func events(_ watch: inout WatchSubscription) -> [FakeAPIJSONValue] {
        poll(&watch).bytes.split(separator: UInt8(ascii: "\n")).compactMap { try? FakeAPIJSONValue(parsing: Array($0)) }
    }
}

struct NotAWatchError: Error {}

extension FakeAPIJSONValue {
    var name: String { self["metadata", "name"]?.string ?? "" }
    var uid: String { self["metadata", "uid"]?.string ?? "" }
    var revision: String { self["metadata", "resourceVersion"]?.string ?? "" }
    var nodeName: String? { self["spec", "nodeName"]?.string }
    var isReady: Bool { condition("Ready")?["status"] == "True" }

    func condition(_ type: String) -> FakeAPIJSONValue? {
        self["status", "conditions"]?.array?.first { $0["type"]?.string == type }
    }

    /// The node's taints, each as `KEY:EFFECT`.
    var taints: [String] {
        (self["spec", "taints"]?.array ?? []).map { "\($0["key"]?.string ?? ""):\($0["effect"]?.string ?? "")" }
    }
}
