import Simulation
import Testing

extension Contract {
    /// Tests what the workload controllers do when a pod is evicted.
    struct WorkloadControllerTests {
        @Test(arguments: ["deployments", "replicasets", "replicationcontrollers"])
        func `an evicted pod gets a replacement with another name and UID`(plural: String) async throws {
            try await inNamespace { server, namespace in
                let before = try await server.run(plural, 2, in: namespace)
                #expect(try await server.evict(namespace, before[0].name).status == 201)
                let after = try await server.until("the successor", server.path(namespace, "pods")) { pods in
                    pods.count == 2 && pods.allSatisfy(\.isReady) && !pods.contains { $0.uid == before[0].uid }
                }
                #expect(after.contains { $0.uid == before[1].uid })
                #expect(!after.contains { $0.name == before[0].name })
            }
        }

        @Test(arguments: ["OrderedReady", "Parallel"])
        func `a StatefulSet's pod comes back under its name with another UID`(management: String) async throws {
            try await inNamespace { server, namespace in
                let more: FakeAPIJSONValue = ["podManagementPolicy": .string(management)]
                let before = try await server.run("statefulsets", 2, in: namespace, more: more)
                #expect(before.map(\.name) == ["app-0", "app-1"])
                #expect(try await server.evict(namespace, "app-1").status == 201)
                let after = try await server.until("the successor", server.path(namespace, "pods")) { pods in
                    pods.count == 2 && pods.allSatisfy(\.isReady) && !pods.contains { $0.uid == before[1].uid }
                }
                #expect(after.map(\.name) == ["app-0", "app-1"])
                #expect(after[0].uid == before[0].uid)
            }
        }

        @Test func `an ordered StatefulSet makes one pod after another`() async throws {
            try await inNamespace { server, namespace in
                try await server.create(
                    server.path(namespace, "statefulsets"),
                    ManifestBuilder.workload("statefulsets", 3)
                )
                var mostUnready = 0
                try await server.until("three pods", server.path(namespace, "pods")) { pods in
                    mostUnready = max(mostUnready, pods.count { !$0.isReady })
                    return pods.count(where: \.isReady) == 3
                }
                #expect(mostUnready <= 1)
            }
        }

        @Test func `a DaemonSet has a pod on each eligible node, and recreates an evicted pod there`()
            async throws
        {
            try await inNamespace { server, namespace in
                try await server.create(
                    server.path(namespace, "daemonsets"),
                    ManifestBuilder.workload("daemonsets", nil)
                )
                let path = server.path(namespace, "pods")
                // Three of the lab's eight nodes are tainted. Other tests may add and remove further nodes.
                let pods = try await server.until("a pod on each", path) { pods in
                    Set([2, 3, 5, 6, 7].map { "node-\($0)" })
                        .isSubset(of: Set(pods.filter(\.isReady).compactMap(\.nodeName)))
                }
                #expect(!pods.contains { $0.nodeName == "node-1" || $0.nodeName == "node-4" })
                let there = "\(path)?fieldSelector=spec.nodeName%3Dnode-2,status.phase%3DRunning"
                let found = try await server.send("GET", there).json["items"]?.array ?? []
                let pod = try #require(found.first)
                #expect(found.count == 1 && pod.nodeName == "node-2")
                #expect(try await server.evict(namespace, pod.name).status == 201)
                try await server.until("its successor", there) { $0.contains { $0.isReady && $0.uid != pod.uid } }
            }
        }

        @Test func `a Job recreates an evicted pod`() async throws {
            try await inNamespace { server, namespace in
                let before = try await server.run("jobs", 1, in: namespace, more: ["backoffLimit": 6])
                #expect(try await server.evict(namespace, before[0].name).status == 201)
                try await server.until("its successor", server.path(namespace, "pods")) { pods in
                    pods.contains { $0.isReady && $0.uid != before[0].uid }
                }
            }
        }

        @Test(arguments: ["deployments", "statefulsets", "replicasets"])
        func `a workload is scaled through its subresource`(plural: String) async throws {
            try await inNamespace { server, namespace in
                try await server.run(plural, 1, in: namespace)
                let path = server.path(namespace, plural) + "/app/scale"
                let old = try await server.send("GET", path).json
                #expect(old["kind"] == "Scale" && old["spec", "replicas"] == 1)
                #expect(try await server.patch(path, ["spec": ["replicas": 2]]).json["spec", "replicas"] == 2)
                try await server.ready(2, in: namespace)
                #expect(try await server.send("PUT", path, old).status == 409, "it has been scaled since")
                #expect(try await server.patch(path, ["spec": ["replicas": -1]]).status == 422)
                #expect(try await server.send("DELETE", path).status == 405)
                try await server.patch(path, ["spec": ["replicas": 0]])
                try await server.until("no pod", server.path(namespace, "pods")) { $0.isEmpty }
            }
        }

        @Test(arguments: [("deployments", "ReplicaSet"), ("statefulsets", "StatefulSet"), ("jobs", "Job")])
        func `a pod names its controller`(plural: String, kind: String) async throws {
            try await inNamespace { server, namespace in
                let owners = try await server.run(plural, 1, in: namespace)[0]["metadata", "ownerReferences"]?.array
                #expect(owners?.map { $0["kind"]?.string } == [kind])
                #expect(owners?.first?["controller"] == true)
            }
        }

        @Test func `a deleted namespace takes its pods with it`() async throws {
            try await inNamespace { server, namespace in
                try await server.run("deployments", 2, in: namespace)
                #expect(try await server.send("DELETE", "/api/v1/namespaces/\(namespace)").status == 200)
                let path = server.path(namespace, "pods")
                try await server.until("no pod", path) { $0.isEmpty }
                let answer = try await server.send("POST", path, ManifestBuilder.pod("late"))
                #expect([403, 404].contains(answer.status), "\(answer.text)")
            }
        }
    }
}
