import Simulation

/// Objects as the tests make them; pods and budgets are those of `app` unless said otherwise.
enum Made {
    static func spec(_ extra: JSONValue = [:], requests: JSONValue = [:], ports: [JSONValue] = []) -> JSONValue {
        var container: JSONValue = ["name": "main", "image": "registry.example.com/app:1"]
        if requests.object?.isEmpty == false { container["resources"] = ["requests": requests] }
        if !ports.isEmpty { container["ports"] = .array(ports) }
        var spec: JSONValue = ["terminationGracePeriodSeconds": 1, "containers": [container]]
        // A real machine; other tests' nodes, which have no such label, come and go.
        spec["nodeSelector"] = ["kubernetes.io/os": "linux"]
        return spec.with(extra)
    }

    static func pod(_ name: String, labels: JSONValue = [:], spec: JSONValue = Made.spec()) -> JSONValue {
        let all = JSONValue(["app": "app"]).with(labels)
        return ["metadata": ["name": .string(name), "labels": all], "spec": spec]
    }

    /// A workload of any kind; nil pods for as many as the kind makes by itself.
    static func workload(_ plural: String, _ pods: Int?, name: String = "app", more: JSONValue = [:]) -> JSONValue {
        let labels: JSONValue = ["app": .string(name)]
        var spec: JSONValue = ["template": ["metadata": ["labels": labels], "spec": Made.spec()]]
        if plural == "jobs" {
            spec["template", "spec", "restartPolicy"] = "Never"
        } else {
            spec["selector"] = plural == "replicationcontrollers" ? labels : ["matchLabels": labels]
        }
        if plural == "statefulsets" { spec["serviceName"] = .string(name) }
        for count in plural == "jobs" ? ["parallelism", "completions"] : ["replicas"] {
            spec[count] = pods.map { JSONValue($0) }
        }
        return ["metadata": ["name": .string(name)], "spec": spec.with(more)]
    }

    static func budget(_ rule: JSONValue, name: String = "app") -> JSONValue {
        let selector: JSONValue = ["selector": ["matchLabels": ["app": "app"]]]
        return ["metadata": ["name": .string(name)], "spec": selector.with(rule)]
    }

    static func node(
        _ name: String,
        labels: JSONValue = [:],
        taints: [JSONValue] = [],
        resources: JSONValue = [:],
        unschedulable: Bool = false
    ) -> JSONValue {
        let all = JSONValue(["kubernetes.io/hostname": name]).with(labels)
        let capacity = JSONValue(["cpu": "4", "memory": "8Gi", "pods": "20"]).with(resources)
        var spec: JSONValue = [:]
        if !taints.isEmpty { spec["taints"] = .array(taints) }
        if unschedulable { spec["unschedulable"] = true }
        return [
            "metadata": ["name": .string(name), "labels": all], "spec": spec,
            "status": [
                "capacity": capacity, "allocatable": capacity,
                "conditions": [["type": "Ready", "status": "True", "reason": "KubeletReady"]],
                "addresses": [["type": "InternalIP", "address": "127.0.0.9"]],
                "nodeInfo": [
                    "kubeletVersion": "v1.20.2", "bootID": "b", "machineID": "", "systemUUID": "",
                    "kernelVersion": "6.1", "osImage": "Debian", "containerRuntimeVersion": "fake://1",
                    "kubeProxyVersion": "v1.20.2", "operatingSystem": "linux", "architecture": "amd64",
                ],
            ],
        ]
    }
}

extension ContractServer {
    func path(_ namespace: String, _ plural: String) -> String {
        let groups = [
            "deployments": "apps/v1", "replicasets": "apps/v1", "statefulsets": "apps/v1", "daemonsets": "apps/v1",
            "jobs": "batch/v1", "poddisruptionbudgets": policy, "leases": "coordination.k8s.io/v1",
        ]
        return groups[plural].map { "/apis/\($0)/namespaces/\(namespace)/\(plural)" }
            ?? "/api/v1/namespaces/\(namespace)/\(plural)"
    }

    func evict(
        _ namespace: String,
        _ pod: String,
        _ options: JSONValue? = nil,
        query: String = "",
        version: String? = nil
    ) async throws -> Answer {
        var body: JSONValue = [
            "apiVersion": .string(version ?? policy), "kind": "Eviction",
            "metadata": ["name": .string(pod), "namespace": .string(namespace)],
        ]
        body["deleteOptions"] = options
        return try await send("POST", "/api/v1/namespaces/\(namespace)/pods/\(pod)/eviction\(query)", body)
    }

    /// Deletes an object if the preconditions hold.
    func delete(_ path: String, if preconditions: JSONValue) async throws -> Int {
        let options: JSONValue = ["apiVersion": "v1", "kind": "DeleteOptions", "preconditions": preconditions]
        return try await send("DELETE", path, options).status
    }

    /// Waits until so many pods are ready, and answers them.
    @discardableResult
    func ready(_ count: Int, in namespace: String) async throws -> [JSONValue] {
        try await until("\(count) ready pods", path(namespace, "pods") + "?labelSelector=app%3Dapp") {
            $0.count(where: \.isReady) == count
        }.filter(\.isReady)
    }

    /// Makes a workload, and answers its pods when they are ready.
    @discardableResult
    func run(_ plural: String, _ pods: Int, in namespace: String, more: JSONValue = [:]) async throws -> [JSONValue] {
        try await create(path(namespace, plural), Made.workload(plural, pods, more: more))
        return try await ready(pods, in: namespace)
    }

    /// Makes a budget, and waits until it is counted.
    func protect(_ namespace: String, _ rule: JSONValue, name: String = "app", allows: Int) async throws {
        let path = path(namespace, "poddisruptionbudgets")
        try await create(path, Made.budget(rule, name: name))
        try await until("budget \(name) to be counted", path) { budgets in
            budgets.contains { $0.name == name && $0.isCounted && $0.counted("disruptionsAllowed") == allows }
        }
    }
}

extension JSONValue {
    /// With the members of another object, which win.
    func with(_ others: JSONValue) -> JSONValue {
        (others.object?.members ?? []).reduce(into: self) { $0[$1.key] = $1.value }
    }

    /// Whether the controller has seen the budget as it is.
    var isCounted: Bool { self["status", "observedGeneration"] == self["metadata", "generation"] }

    /// A number in a budget's status.
    func counted(_ what: String) -> Int? { self["status", what]?.integer }

    var taints: [String] { self["spec", "taints"]?.array?.compactMap { $0["key"]?.string } ?? [] }
}
