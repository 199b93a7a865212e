import ClusterModel
import Simulation
import Testing

/// A working folder with a fake cluster. Tests use it to inspect and change the cluster as another client would.
protocol ClusterFixture: CommandWorkspace {
    var server: FakeAPIServer { get }
}

extension ClusterFixture {
    static var lease: String { "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/evenkeel" }
    static var databaseBudget: String { "/apis/policy/v1/namespaces/data/poddisruptionbudgets/postgres" }

    /// Runs `body` while the fake API server is running. Writes its kubeconfig to the folder.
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

    /// The options with which a script takes over the run of this plan.
    func fromCluster(_ plan: String = "plan.json") async throws -> String {
        let shown = try await run("plan show \(plan) --scripts").output
        return "--from-cluster --playbook-digest \(try #require(shown.firstMatch(of: /Digest.*: (\w{64})/)).1)"
    }

    // MARK: Observable state

    func node(_ name: String) async -> FakeAPIJSONValue { await send("GET", "/api/v1/nodes/\(name)") }
    func nodes() async -> [FakeAPIJSONValue] { await server.withCluster { $0.objects(.node).map(\.object) } }
    func isDeleted(_ name: String) async -> Bool { await node(name).at("code") == 404 }
    func annotations(of name: String) async -> FakeAPIJSONValue { await node(name).at("metadata.annotations") }

    /// True if the node has the `node.kubernetes.io/out-of-service` taint.
    func isOutOfService(_ name: String) async -> Bool {
        await node(name).at("spec.taints.key").strings.contains("node.kubernetes.io/out-of-service")
    }

    /// Returns the sorted names of the cordoned nodes.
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

    /// Returns the successful write requests, except those for Leases. A dry run writes nothing.
    func writes() async -> [String] {
        await server.withCluster { cluster in
            cluster.auditLog
                .filter { $0.method != "GET" && $0.status < 300 && !$0.path.contains("/leases") }
                .filter { !$0.path.hasSuffix("?dryRun=All") }
                .map { "\($0.method) \($0.path)" }
        }
    }

    // MARK: Changes by other clients

    func patch(_ node: String, _ json: FakeAPIJSONValue) async { await send("PATCH", "/api/v1/nodes/\(node)", json) }
    func annotate(_ node: String, _ json: FakeAPIJSONValue) async {
        await patch(node, ["metadata": ["annotations": json]])
    }
    func delete(_ node: String) async { await send("DELETE", "/api/v1/nodes/\(node)") }

    func cordon(_ node: String, _ isCordoned: Bool = true) async {
        await patch(node, ["spec": ["unschedulable": .bool(isCordoned)]])
    }

    /// Deletes the Lease, as if its holder had died and the Lease had expired.
    func releaseLease() async { await send("DELETE", Self.lease) }

    /// Adds or removes a finalizer that blocks the deletion of the pod.
    func hold(_ pod: String, _ holds: Bool = true) async {
        let path = "/api/v1/namespaces/\(pod.hasPrefix("postgres") ? "data" : "shop")/pods/\(pod)"
        await send("PATCH", path, ["metadata": ["finalizers": holds ? ["example.com/hold"] : []]])
    }

    /// Sets the version of the API servers and, optionally, their emulated version.
    func setServerVersion(_ version: Version, as behaviour: Version? = nil) async {
        await server.withCluster { ($0.options.serverVersion, $0.options.emulatedVersion) = (version, behaviour) }
    }
}

/// A fake cluster without SSH hosts. Every command gets its kubeconfig as an option.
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
    /// Returns a copy in which the node has been unreachable for 60 seconds.
    func withUnreachableNode(_ node: String) -> FakeKubernetes {
        var cluster = self
        cluster.setReachable(node: node, false)
        cluster.advance(to: now + .seconds(60))
        return cluster
    }

    /// Returns a copy with these objects added, after the controllers have finished reacting.
    func adding(_ objects: [FakeAPIObject]) -> FakeKubernetes {
        var cluster = self
        cluster.create(objects)
        cluster.advanceUntilIdle()
        return cluster
    }
}
