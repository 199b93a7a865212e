import ClusterModel
import Simulation
import Testing

extension Contract {
    /// Tests when the Eviction API grants or refuses an eviction, and how it reports the reason.
    struct EvictionTests {
        /// Creates pods without a controller, and waits until they are ready.
        @discardableResult
        private func createBarePods(
            _ names: String...,
            on server: APIServerUnderTest,
            _ namespace: String,
            finalizers: [FakeAPIJSONValue] = []
        ) async throws -> [FakeAPIJSONValue] {
            for name in names {
                var pod = ManifestBuilder.pod(name)
                if !finalizers.isEmpty { pod["metadata", "finalizers"] = .array(finalizers) }
                try await server.create(server.path(namespace, "pods"), pod)
            }
            return try await server.ready(names.count, in: namespace)
        }

        private func expectSpent(_ answer: APIServerUnderTest.APIResponse) {
            #expect(answer.status == 429, "\(answer.text)")
            #expect(answer.reason == "TooManyRequests")
            #expect(answer.json.causes == ["DisruptionBudget"])
            #expect(answer.headers["retry-after"] == nil, "nobody knows when it will do")
        }

        @Test func `an eviction is admitted with 201, and the pod terminates afterwards`() async throws {
            try await inNamespace { server, namespace in
                try await createBarePods("a", on: server, namespace)
                let answer = try await server.evict(namespace, "a")
                #expect(answer.status == 201, "\(answer.text)")
                try await server.until("no pod", server.path(namespace, "pods")) { $0.isEmpty }
                #expect(try await server.evict(namespace, "a").status == 404)
            }
        }

        static let spent: [FakeAPIJSONValue] = [
            ["minAvailable": 2], ["minAvailable": "100%"], ["maxUnavailable": 0], ["maxUnavailable": "0%"],
        ]

        @Test(arguments: spent)
        func `a PDB that allows nothing refuses an eviction and a dry run, and names the cause`(
            rule: FakeAPIJSONValue
        ) async throws {
            try await inNamespace { server, namespace in
                let pods = try await server.run("deployments", 2, in: namespace)
                try await server.protect(namespace, rule, allows: 0)
                expectSpent(try await server.evict(namespace, pods[0].name))
                expectSpent(try await server.evict(namespace, pods[0].name, ["dryRun": ["All"]]))
                #expect(try await server.ready(2, in: namespace).map(\.uid) == pods.map(\.uid))
            }
        }

        @Test func `a PDB that allows one disruption grants one eviction and refuses the next`() async throws {
            try await inNamespace { server, namespace in
                try await createBarePods("a", "b", "c", on: server, namespace)
                try await server.protect(namespace, ["minAvailable": 2], allows: 1)
                #expect(try await server.evict(namespace, "a").status == 201)
                expectSpent(try await server.evict(namespace, "b"))
            }
        }

        @Test func `two PDBs on one pod cause a permanent 500 without a reason`() async throws {
            try await inNamespace { server, namespace in
                try await createBarePods("a", on: server, namespace)
                for name in ["one", "two"] {
                    try await server.protect(namespace, ["minAvailable": 0], name: name, allows: 1)
                }
                for _ in 0..<3 {
                    let answer = try await server.evict(namespace, "a")
                    #expect(answer.status == 500, "\(answer.text)")
                    #expect(answer.reason == nil || answer.reason == "")
                }
            }
        }

        @Test(
            arguments: [["uid": "00000000-0000-0000-0000-000000000000"], ["resourceVersion": "1"]] as [FakeAPIJSONValue]
        )
        func `an eviction with a wrong precondition is a conflict, and with the right UID is granted`(
            other: FakeAPIJSONValue
        ) async throws {
            try await inNamespace { server, namespace in
                let pod = try await createBarePods("a", on: server, namespace)[0]
                let refused = try await server.evict(namespace, "a", ["preconditions": other])
                #expect(refused.status == 409, "\(refused.text)")
                #expect(refused.reason == "Conflict")
                #expect(try await server.ready(1, in: namespace)[0].uid == pod.uid)
                let granted = try await server.evict(namespace, "a", ["preconditions": ["uid": .string(pod.uid)]])
                #expect(granted.status == 201, "\(granted.text)")
            }
        }

        @Test(arguments: [true, false])
        func `a dry run neither counts against the PDB nor deletes the pod`(inBody: Bool) async throws {
            try await inNamespace { server, namespace in
                let pods = try await createBarePods("a", "b", "c", on: server, namespace)
                try await server.protect(namespace, ["minAvailable": 2], allows: 1)
                for pod in pods {
                    let options: FakeAPIJSONValue? = inBody ? ["dryRun": ["All"]] : nil
                    let query = inBody ? "" : "?dryRun=All"
                    let answer = try await server.evict(namespace, pod.name, options, query: query)
                    #expect(answer.status == 201, "\(answer.text)")
                }
                #expect(try await server.ready(3, in: namespace).map(\.uid) == pods.map(\.uid))
            }
        }

        @Test(arguments: [["name": "b"], ["name": "a", "namespace": "kube-system"]] as [FakeAPIJSONValue])
        func `a body for another pod is a bad request`(metadata: FakeAPIJSONValue) async throws {
            try await inNamespace { server, namespace in
                try await createBarePods("a", on: server, namespace)
                let answer = try await server.send(
                    "POST",
                    "/api/v1/namespaces/\(namespace)/pods/a/eviction",
                    ["apiVersion": .string(server.policy), "kind": "Eviction", "metadata": metadata]
                )
                // Before Kubernetes 1.22, the server ignored the namespace in the body.
                if metadata["namespace"] != nil, server.version.minor < 22 { return }
                #expect(answer.status == 400, "\(answer.text)")
            }
        }

        @Test func `every server version accepts a policy v1beta1 body`() async throws {
            try await inNamespace { server, namespace in
                try await createBarePods("a", on: server, namespace)
                let answer = try await server.evict(namespace, "a", version: "policy/v1beta1")
                #expect(answer.status == 201, "\(answer.text)")
            }
        }

        @Test func `a pod with a finalizer can be evicted twice, and stays until the finalizer is removed`()
            async throws
        {
            try await inNamespace { server, namespace in
                try await createBarePods("a", on: server, namespace, finalizers: ["example.com/hold"])
                let path = server.path(namespace, "pods") + "/a"
                for _ in 0..<2 {
                    let answer = try await server.evict(namespace, "a")
                    #expect(answer.status == 201, "\(answer.text)")
                    let held = try await server.send("GET", path).json
                    #expect(held.isTerminating)
                    #expect(held["metadata", "finalizers"] == ["example.com/hold"])
                }
                try await server.patch(path, ["metadata": ["finalizers": .null]])
                try await server.until("no pod", server.path(namespace, "pods")) { $0.isEmpty }
            }
        }

        @Test func `a Pending pod is evicted at once although its PDB allows nothing`() async throws {
            try await inNamespace { server, namespace in
                let pod = ManifestBuilder.pod("a", spec: ManifestBuilder.spec(["nodeSelector": ["nosuch": "node"]]))
                try await server.create(server.path(namespace, "pods"), pod)
                let path = server.path(namespace, "poddisruptionbudgets")
                try await server.create(path, ManifestBuilder.budget(["minAvailable": 1]))
                try await server.until("the count", path) { $0.first?.counted("expectedPods") == 1 }
                #expect(try await server.evict(namespace, "a").status == 201)
                #expect(try await server.send("GET", server.path(namespace, "pods") + "/a").status == 404)
            }
        }

        @Test func `a grace period of 0 deletes the pod at once`() async throws {
            try await inNamespace { server, namespace in
                try await createBarePods("a", on: server, namespace)
                #expect(try await server.evict(namespace, "a", ["gracePeriodSeconds": 0]).status == 201)
                #expect(try await server.send("GET", server.path(namespace, "pods") + "/a").status == 404)
            }
        }

        @Test func `a plain DELETE ignores every budget`() async throws {
            try await inNamespace { server, namespace in
                try await createBarePods("a", "b", on: server, namespace)
                try await server.protect(namespace, ["minAvailable": 2], allows: 0)
                #expect(try await server.send("DELETE", server.path(namespace, "pods") + "/a").status == 200)
                try await server.until("one pod less", server.path(namespace, "pods")) { $0.count == 1 }
            }
        }

        @Test func `relaxing a PDB allows an eviction that was refused`() async throws {
            try await inNamespace { server, namespace in
                try await createBarePods("a", "b", on: server, namespace)
                try await server.protect(namespace, ["minAvailable": 2], allows: 0)
                expectSpent(try await server.evict(namespace, "a"))
                let path = server.path(namespace, "poddisruptionbudgets")
                #expect(try await server.patch(path + "/app", ["spec": ["minAvailable": 1]]).status == 200)
                try await server.until("one allowed", path) {
                    $0.allSatisfy { $0.isCounted && $0.counted("disruptionsAllowed") == 1 }
                }
                #expect(try await server.evict(namespace, "a").status == 201)
            }
        }

        @Test func `an eviction in a terminating namespace is refused with that cause`() async throws {
            try await inNamespace { server, namespace in
                try await createBarePods("a", on: server, namespace, finalizers: ["example.com/hold"])
                _ = try await server.send("DELETE", "/api/v1/namespaces/\(namespace)")
                let own = "/api/v1/namespaces?fieldSelector=metadata.name%3D\(namespace)"
                try await server.until("the namespace's end to begin", own) {
                    $0.first?["status", "phase"] == "Terminating"
                }
                let answer = try await server.evict(namespace, "a")
                #expect(answer.status == 403, "\(answer.text)")
                #expect(answer.json.causes == ["NamespaceTerminating"])
                try await server.patch(server.path(namespace, "pods") + "/a", ["metadata": ["finalizers": .null]])
                try await server.until("the namespace to be gone", own) { $0.isEmpty }
            }
        }
    }
}
