import BackendAPI
import ClusterModel
import Foundation
import Kubernetes
import Simulation
import Support
import TestBackendContract
import TestClocks
import Testing

extension Contract {
    /// Tests Evenkeel's Kubernetes client against the API server.
    struct KubernetesClientContractTests {
        private func connected(
            _ config: Kubeconfig,
            time: any WallClock = MonotonicWallClock(),
            _ body: (KubernetesClient) async throws -> Void
        ) async throws {
            let client = try await KubernetesClient.connect(config, userAgent: "contract", time: time)
            let outcome: Result<Void, any Error>
            do { outcome = .success(try await body(client)) } catch { outcome = .failure(error) }
            try? await client.shutdown()
            try outcome.get()
        }

        private func withClient(
            _ node: (String) -> FakeAPIJSONValue = { ManifestBuilder.node($0) },
            _ body: (APIServerUnderTest, KubernetesClient, String) async throws -> Void
        ) async throws {
            try await onNode(node) { server, _, made in
                try await connected(server.config) { try await body(server, $0, made.name) }
            }
        }

        /// The cases run one at a time, because they share the Lease of the cluster.
        @Test(.serialized, arguments: BackendContract.allCases)
        func `the client fulfills the backend contract`(rule: BackendContract) async throws {
            let time = AutoAdvancingClock(at: MonotonicWallClock().now, longest: .seconds(1))
            try await onNode { server, _, node in
                try await connected(server.config, time: time) { one in
                    try await connected(server.config, time: time) { other in
                        try await rule.check(at: BackendContract.ClientPair(one, other, node: node.name, time: time))
                    }
                }
            }
        }

        @Test func `an uncordon leaves nothing of the cordon on the node`() async throws {
            try await withClient { server, client, name in
                _ = try await client.cordon(node: name, owner: "run-1")
                _ = try await client.uncordon(node: name, owner: "run-1")
                let node = try await server.send("GET", "/api/v1/nodes/\(name)").json
                #expect(node["spec", "unschedulable"] == nil)
                #expect(node["metadata", "annotations", "evenkeel.io/cordoned-by"] == nil)
            }
        }

        @Test func `a later cordon by another user is external, although our annotation is still there`()
            async throws
        {
            try await withClient { server, client, name in
                func owner() async throws -> String? { try await client.readNode(name)?.cordonOwner }
                func write(_ isCordoned: FakeAPIJSONValue) async throws {
                    let path = "/api/v1/nodes/\(name)?fieldManager=colleague"
                    let answer = try await server.patch(path, ["spec": ["unschedulable": isCordoned]])
                    try #require(answer.status == 200, "\(answer.text)")
                }
                _ = try await client.cordon(node: name, owner: "run-1")
                try await write(true)
                #expect(try await owner() == "run-1", "it was cordoned already")
                try await write(.null)
                try await write(true)
                #expect(try await owner() == nil)
                #expect(try await client.uncordon(node: name, owner: "run-1") == .cordonedByOther(owner: nil))
                try await write(.null)
                #expect(try await client.cordon(node: name, owner: "run-1") == .cordoned)
                #expect(try await owner() == "run-1")
            }
        }

        @Test func `a node found cordoned stays as it is`() async throws {
            try await withClient({ ManifestBuilder.node($0, unschedulable: true) }) { server, client, name in
                #expect(try await client.cordon(node: name, owner: "run-1") == .cordonedByOther(owner: nil))
                #expect(try await client.uncordon(node: name, owner: "run-1") == .cordonedByOther(owner: nil))
                let node = try await server.send("GET", "/api/v1/nodes/\(name)").json
                #expect(node["spec", "unschedulable"] == true)
            }
        }

        @Test func `the steering taint is added and removed without changing other taints`() async throws {
            let taints: [FakeAPIJSONValue] = [["key": "a", "value": "1", "effect": "NoSchedule"]]
            try await withClient({ ManifestBuilder.node($0, taints: taints) }) { server, client, name in
                func keys() async throws -> [String] {
                    let node = try await server.send("GET", "/api/v1/nodes/\(name)").json
                    return node.taints.filter { !$0.hasPrefix("node.kubernetes.io/") }
                }
                // Wait until the not-ready taint of the new node is gone. The controller that removes it overwrites the
                // whole taint list.
                try await server.until("the node to be taken in", "/api/v1/nodes") { nodes in
                    nodes.contains { $0.name == name && !$0.taints.contains("node.kubernetes.io/not-ready") }
                }
                for _ in 0..<2 {
                    try await client.addPreferNoScheduleTaint(node: name, owner: "run-1")
                    #expect(try await keys().count == 2)
                }
                try await client.removePreferNoScheduleTaint(node: name)
                #expect(try await keys() == ["a"])
            }
        }

        @Test func `a replacement node gets the custom metadata, even of a deleted node, and keeps its own`()
            async throws
        {
            let taints: [FakeAPIJSONValue] = [["key": "dedicated", "value": "gpu", "effect": "NoSchedule"]]
            func old(_ name: String) -> FakeAPIJSONValue {
                ManifestBuilder.node(name, labels: ["pool": "gpu"], taints: taints)
            }
            try await withClient(old) { server, client, name in
                let replacement = "\(name)-heir"
                try await server.withNodes([ManifestBuilder.node(replacement, unschedulable: true)]) { _ in
                    let gained = try await client.copyNodeMetadata(from: name, to: replacement)
                    #expect(gained == ["label pool=gpu", "taint dedicated=gpu:NoSchedule"])
                    #expect(try await client.copyNodeMetadata(from: name, to: replacement).isEmpty)
                    let node = try await server.send("GET", "/api/v1/nodes/\(replacement)").json
                    #expect(node["metadata", "labels", "kubernetes.io/hostname"]?.string == replacement)
                    #expect(node.taints.contains("dedicated"))
                }
                _ = try await client.cordon(node: name, owner: "run-1")
                #expect(try await client.deleteNode(name, cordonedBy: "run-2") == false)
                #expect(try await client.deleteNode(name, cordonedBy: "run-1"))
                #expect(try await client.readNode(name) == nil)
                #expect(try await client.deleteNode(name, cordonedBy: "run-1"), "it is gone")
                try await server.create("/api/v1/nodes", ManifestBuilder.node(name, unschedulable: true))
                #expect(try await client.copyNodeMetadata(from: name, to: name).contains("label pool=gpu"))
            }
        }

        @Test func `a large list is read completely`() async throws {
            try await inNamespace { server, namespace in
                for index in 0..<2 {
                    var workload = ManifestBuilder.workload("deployments", 0, name: "app-\(index)")
                    let words = (0..<20_000).map { "\($0 * 7919 % 10_007)" }.joined(separator: " ")
                    workload["metadata", "annotations"] = ["example.com/notes": .string(words)]
                    try await server.create(server.path(namespace, "deployments"), workload)
                }
                try await connected(server.config) { client in
                    let found = try await client.snapshot().workloads.keys.filter { $0.namespace == namespace }
                    #expect(found.map(\.name).sorted() == ["app-0", "app-1"])
                }
            }
        }

        @Test func `each eviction response maps to the right result`() async throws {
            try await inNamespace { server, namespace in
                let pod = try await server.run("deployments", 2, in: namespace)[0]
                let id = PodID(namespace: namespace, name: pod.name)
                try await connected(server.config) { client in
                    try await server.protect(namespace, ["maxUnavailable": 0], allows: 0)
                    let spent = try await client.evict(pod: id, uid: pod.uid)
                    guard case .blockedByBudget(let message) = spent, message.contains("app") else {
                        Issue.record("\(spent)")
                        return
                    }
                    try await server.protect(namespace, ["maxUnavailable": 1], name: "other", allows: 1)
                    let impossible = try await client.evict(pod: id, uid: pod.uid)
                    guard case .impossible = impossible else {
                        Issue.record("\(impossible)")
                        return
                    }
                    let budgets = server.path(namespace, "poddisruptionbudgets")
                    for name in ["app", "other"] { _ = try await server.send("DELETE", "\(budgets)/\(name)") }
                    try await server.until("no budget", budgets) { $0.isEmpty }
                    let other = "00000000-0000-0000-0000-000000000000"
                    #expect(try await client.evict(pod: id, uid: other) == .gone)
                    #expect(try await client.evict(pod: id, uid: pod.uid) == .admitted)
                    try await server.until("its end", server.path(namespace, "pods")) { pods in
                        !pods.contains { $0.name == id.name }
                    }
                    #expect(try await client.evict(pod: id, uid: pod.uid) == .gone)
                    #expect(try await client.delete(pod: id, uid: pod.uid) == .gone)
                }
            }
        }

        @Test func `a snapshot contains the created objects`() async throws {
            try await inNamespace { server, namespace in
                try await server.run("deployments", 2, in: namespace)
                try await server.protect(namespace, ["maxUnavailable": "50%"], allows: 1)
                try await connected(server.config) { client in
                    let cluster = try await client.snapshot()
                    let pods = cluster.pods.filter { $0.id.namespace == namespace }
                    #expect(pods.count == 2)
                    #expect(pods.allSatisfy { $0.workload?.kind == "Deployment" && $0.workload?.name == "app" })
                    #expect(pods.allSatisfy { cluster.budgets(of: $0).count == 1 })
                    #expect(cluster.controlPlane.contains("node-1"))
                }
            }
        }

        @Test func `a bad token and missing rights cause errors that name the cause`() async throws {
            let server = try APIServerUnderTest.required()
            func expectRefusal(_ words: String..., body: () async throws -> Void) async {
                let error = await #expect(throws: ClusterAPIError.self) { try await body() }
                guard case .refused(let text) = error, words.allSatisfy({ text.contains($0) }) else {
                    Issue.record("\(String(describing: error))")
                    return
                }
            }
            var bad = server.config
            bad.token = "nonsense"
            await expectRefusal("401") { try await connected(bad) { _ in } }
            try await connected(try #require(server.unprivileged)) { client in
                await expectRefusal("403", "list") { _ = try await client.snapshot() }
            }
        }
    }
}
