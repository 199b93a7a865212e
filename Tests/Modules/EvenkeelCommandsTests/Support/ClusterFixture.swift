import ClusterModel
import Simulation
import Testing

/// A workplace beside a practice cluster: what others see of that cluster, and what they do to it.
protocol ClusterFixture: CommandWorkspace {
    var server: FakeAPIServer { get }
}

extension ClusterFixture {
    static var lease: String { "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/evenkeel" }
    static var databaseBudget: String { "/apis/policy/v1/namespaces/data/poddisruptionbudgets/postgres" }

    /// Runs `body` while the cluster answers, with a kubeconfig for it in the folder.
    func serve(_ body: (Self) async throws -> Void) async throws {
        try await withThrowingTaskGroup(of: Void.self) { [server] group in
            defer { group.cancelAll() }
            group.addTask { try await server.run() }
            try scratch.write(try await server.kubeconfig(), to: "kubeconfig")
            try await body(self)
        }
    }

    @discardableResult
    func send(_ method: String, _ target: String, _ json: FakeAPIJSONValue? = nil) async -> FakeAPIJSONValue {
        let type = method == "PATCH" ? "application/merge-patch+json" : "application/json"
        let headers = json == nil ? [] : [("Content-Type", type)]
        let request = FakeAPIRequest(method: method, target: target, headers: headers, body: json?.bytes ?? [])
        return await server.withCluster { $0.handle(request, now: $0.now).json } ?? .null
    }

    // MARK: What others see

    func node(_ name: String) async -> FakeAPIJSONValue { await send("GET", "/api/v1/nodes/\(name)") }
    func nodes() async -> [FakeAPIJSONValue] { await server.withCluster { $0.objects(.node).map(\.object) } }
    func isDeleted(_ name: String) async -> Bool { await node(name).at("code") == 404 }
    func annotations(of name: String) async -> FakeAPIJSONValue { await node(name).at("metadata.annotations") }

    /// Whether a node has the taint that tells the cluster that its machine is off.
    func isOutOfService(_ name: String) async -> Bool {
        await node(name).at("spec.taints.key").strings.contains("node.kubernetes.io/out-of-service")
    }

    /// Nodes that the scheduler may not use at present.
    func cordoned() async -> [String] {
        await nodes().filter { $0.at("spec.unschedulable") == true }.compactMap { $0.at("metadata.name").string }
            .sorted()
    }

    /// Names of the pods on a node.
    func pods(on node: String) async -> [String] {
        await server.withCluster { cluster in
            cluster.objects(.pod).filter { $0.object.at("spec.nodeName").string == node }.map(\.key.name).sorted()
        }
    }

    func events(_ reason: String) async -> [FakeAPIJSONValue] {
        await server.withCluster { $0.objects(.event).map(\.object).filter { $0.at("reason").string == reason } }
    }

    /// Successful writes to anything but the lease.
    func writes() async -> [String] {
        await server.withCluster { cluster in
            cluster.auditLog
                .filter { $0.method != "GET" && $0.status < 300 && !$0.path.contains("/leases") }
                .map { "\($0.method) \($0.path)" }
        }
    }

    // MARK: What others do

    func patch(_ node: String, _ json: FakeAPIJSONValue) async { await send("PATCH", "/api/v1/nodes/\(node)", json) }
    func annotate(_ node: String, _ json: FakeAPIJSONValue) async {
        await patch(node, ["metadata": ["annotations": json]])
    }
    func delete(_ node: String) async { await send("DELETE", "/api/v1/nodes/\(node)") }

    func cordon(_ node: String, _ isCordoned: Bool = true) async {
        await patch(node, ["spec": ["unschedulable": .bool(isCordoned)]])
    }

    /// As if the lease of a machine that is gone had run out.
    func releaseLease() async { await send("DELETE", Self.lease) }

    /// A pod cannot go while somebody's finalizer holds it.
    func hold(_ pod: String, _ holds: Bool = true) async {
        let path = "/api/v1/namespaces/\(pod.hasPrefix("postgres") ? "data" : "shop")/pods/\(pod)"
        await send("PATCH", path, ["metadata": ["finalizers": holds ? ["example.com/hold"] : []]])
    }

    /// The API servers have this version, and behave as that one.
    func setServerVersion(_ version: Version, as behaviour: Version? = nil) async {
        await server.withCluster { ($0.options.serverVersion, $0.options.emulatedVersion) = (version, behaviour) }
    }
}

/// A practice cluster without machines. Every command gets its kubeconfig as an option.
struct APIOnlyFixture: ClusterFixture {
    let scratch: ScratchFolder
    let server: FakeAPIServer

    var tool: EvenkeelProcess { EvenkeelProcess(folder: scratch.folder, options: ["--kubeconfig", "kubeconfig"]) }

    static func with(
        cluster: FakeKubernetes = SSHClusterFixture.cluster(),
        _ body: (Self) async throws -> Void
    ) async throws {
        try await ScratchFolder.with {
            try await Self(scratch: $0, server: FakeAPIServer(cluster: cluster)).serve(body)
        }
    }
}

extension FakeKubernetes {
    /// With a node that has been cut off for long.
    func withUnreachableNode(_ node: String) -> FakeKubernetes {
        var cluster = self
        cluster.setReachable(node: node, false)
        cluster.advance(to: now + .seconds(60))
        return cluster
    }

    /// With more objects, and at rest again.
    func adding(_ objects: [FakeAPIObject]) -> FakeKubernetes {
        var cluster = self
        cluster.create(objects)
        cluster.advanceUntilIdle()
        return cluster
    }
}
