import Simulation

/// Builds Kubernetes objects for tests. By default, pods and PDBs belong to the app named `app`.
enum ManifestBuilder {
    static func spec(
        _ extra: FakeAPIJSONValue = [:],
        requests: FakeAPIJSONValue = [:],
        ports: [FakeAPIJSONValue] = []
    ) -> FakeAPIJSONValue {
        var container: FakeAPIJSONValue = ["name": "main", "image": "registry.example.com/app:1"]
        if requests.object?.isEmpty == false { container["resources"] = ["requests": requests] }
        if !ports.isEmpty { container["ports"] = .array(ports) }
        var spec: FakeAPIJSONValue = ["terminationGracePeriodSeconds": 1, "containers": [container]]
        // Select the lab's permanent nodes. The temporary nodes of other tests do not have this label.
        spec["nodeSelector"] = ["kubernetes.io/os": "linux"]
        return spec.with(extra)
    }

    static func pod(
        _ name: String,
        labels: FakeAPIJSONValue = [:],
        spec: FakeAPIJSONValue = ManifestBuilder.spec()
    ) -> FakeAPIJSONValue {
        let all = FakeAPIJSONValue(["app": "app"]).with(labels)
        return ["metadata": ["name": .string(name), "labels": all], "spec": spec]
    }

    /// Returns a workload of the kind `plural`. If `pods` is nil, the replica count is not set.
    static func workload(
        _ plural: String,
        _ pods: Int?,
        name: String = "app",
        more: FakeAPIJSONValue = [:]
    ) -> FakeAPIJSONValue {
        let labels: FakeAPIJSONValue = ["app": .string(name)]
        var spec: FakeAPIJSONValue = ["template": ["metadata": ["labels": labels], "spec": ManifestBuilder.spec()]]
        if plural == "jobs" {
            spec["template", "spec", "restartPolicy"] = "Never"
        } else {
            spec["selector"] = plural == "replicationcontrollers" ? labels : ["matchLabels": labels]
        }
        if plural == "statefulsets" { spec["serviceName"] = .string(name) }
        for count in plural == "jobs" ? ["parallelism", "completions"] : ["replicas"] {
            spec[count] = pods.map { FakeAPIJSONValue($0) }
        }
        return ["metadata": ["name": .string(name)], "spec": spec.with(more)]
    }

    static func budget(_ rule: FakeAPIJSONValue, name: String = "app") -> FakeAPIJSONValue {
        let selector: FakeAPIJSONValue = ["selector": ["matchLabels": ["app": "app"]]]
        return ["metadata": ["name": .string(name)], "spec": selector.with(rule)]
    }

    static func node(
        _ name: String,
        labels: FakeAPIJSONValue = [:],
        taints: [FakeAPIJSONValue] = [],
        resources: FakeAPIJSONValue = [:],
        unschedulable: Bool = false
    ) -> FakeAPIJSONValue {
        let all = FakeAPIJSONValue(["kubernetes.io/hostname": name]).with(labels)
        let capacity = FakeAPIJSONValue(["cpu": "4", "memory": "8Gi", "pods": "20"]).with(resources)
        var spec: FakeAPIJSONValue = [:]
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

extension APIServerUnderTest {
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
        _ options: FakeAPIJSONValue? = nil,
        query: String = "",
        version: String? = nil
    ) async throws -> APIResponse {
        var body: FakeAPIJSONValue = [
            "apiVersion": .string(version ?? policy), "kind": "Eviction",
            "metadata": ["name": .string(pod), "namespace": .string(namespace)],
        ]
        body["deleteOptions"] = options
        return try await send("POST", "/api/v1/namespaces/\(namespace)/pods/\(pod)/eviction\(query)", body)
    }

    /// Deletes an object if the preconditions hold.
    func delete(_ path: String, if preconditions: FakeAPIJSONValue) async throws -> Int {
        let options: FakeAPIJSONValue = ["apiVersion": "v1", "kind": "DeleteOptions", "preconditions": preconditions]
        return try await send("DELETE", path, options).status
    }

    /// Waits until `count` pods are ready, and returns them.
    @discardableResult
    func ready(_ count: Int, in namespace: String) async throws -> [FakeAPIJSONValue] {
        try await until("\(count) ready pods", path(namespace, "pods") + "?labelSelector=app%3Dapp") {
            $0.count(where: \.isReady) == count
        }.filter(\.isReady)
    }

    /// Creates a workload, and returns its pods once they are ready.
    @discardableResult
    func run(
        _ plural: String,
        _ pods: Int,
        in namespace: String,
        more: FakeAPIJSONValue = [:]
    ) async throws -> [FakeAPIJSONValue] {
        try await create(path(namespace, plural), ManifestBuilder.workload(plural, pods, more: more))
        return try await ready(pods, in: namespace)
    }

    /// Creates a PDB, and waits until its status allows `allows` disruptions.
    func protect(_ namespace: String, _ rule: FakeAPIJSONValue, name: String = "app", allows: Int) async throws {
        let path = path(namespace, "poddisruptionbudgets")
        try await create(path, ManifestBuilder.budget(rule, name: name))
        try await until("budget \(name) to be counted", path) { budgets in
            budgets.contains { $0.name == name && $0.isCounted && $0.counted("disruptionsAllowed") == allows }
        }
    }
}

extension FakeAPIJSONValue {
    /// Returns this object merged with `others`, whose members take precedence.
    func with(_ others: FakeAPIJSONValue) -> FakeAPIJSONValue {
        (others.object?.members ?? []).reduce(into: self) { $0[$1.key] = $1.value }
    }

    /// True if the controller has seen the current generation of the PDB.
    var isCounted: Bool { self["status", "observedGeneration"] == self["metadata", "generation"] }

    /// Returns an integer field of a PDB's status.
    func counted(_ what: String) -> Int? { self["status", what]?.integer }

    var taints: [String] { self["spec", "taints"]?.array?.compactMap { $0["key"]?.string } ?? [] }
}
