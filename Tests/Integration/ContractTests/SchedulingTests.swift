import Simulation
import Testing

extension Contract {
    /// Tests on which nodes the scheduler places a pod.
    struct SchedulingTests {
        struct VolumeCase: Sendable, CustomTestStringConvertible {
            var testDescription: String
            /// The zones from which the volume is accessible. Nil for a claim without a volume.
            var zones: [FakeAPIJSONValue]?
            var hasClaim = true
            var allowedNodes: Set<Int>
        }

        static let volumes = [
            VolumeCase(testDescription: "a volume of one zone", zones: ["b"], allowedNodes: [2]),
            VolumeCase(testDescription: "a volume of two zones", zones: ["a", "b"], allowedNodes: [0, 1, 2]),
            VolumeCase(testDescription: "a volume of a zone that is not there", zones: ["x"], allowedNodes: []),
            VolumeCase(testDescription: "a claim that is not there", hasClaim: false, allowedNodes: []),
            VolumeCase(testDescription: "a claim without a volume", allowedNodes: []),
        ]

        @Test(arguments: volumes) func `a pod runs only where its volume is accessible`(volume: VolumeCase) async throws
        {
            var testCase = SchedulingCase(
                name: volume.testDescription,
                labels: Self.zones,
                allowedNodes: volume.allowedNodes
            )
            testCase.spec = ["volumes": [["name": "data", "persistentVolumeClaim": ["claimName": "data"]]]]
            try await check(testCase) { server, namespace in
                if volume.hasClaim { try await claim(volume, namespace, server) }
            } after: { server, namespace in
                _ = try await server.send("DELETE", "/api/v1/persistentvolumes/\(namespace)")
            }
        }

        private func claim(_ volume: VolumeCase, _ namespace: String, _ server: APIServerUnderTest) async throws {
            let size: FakeAPIJSONValue = ["storage": "1Gi"]
            var claim: FakeAPIJSONValue = ["accessModes": ["ReadWriteOnce"], "resources": ["requests": size]]
            claim["storageClassName"] = ""
            if let zones = volume.zones {
                claim["volumeName"] = .string(namespace)
                let near: FakeAPIJSONValue = [
                    "matchExpressions": [["key": "zone", "operator": "In", "values": .array(zones)]]
                ]
                let spec: FakeAPIJSONValue = [
                    "capacity": size, "accessModes": ["ReadWriteOnce"], "local": ["path": "/data"],
                    "claimRef": ["namespace": .string(namespace), "name": "data"],
                    "nodeAffinity": ["required": ["nodeSelectorTerms": [near]]],
                ]
                let object: FakeAPIJSONValue = ["metadata": ["name": .string(namespace)], "spec": spec]
                try await server.create("/api/v1/persistentvolumes", object)
            }
            let path = server.path(namespace, "persistentvolumeclaims")
            try await server.create(path, ["metadata": ["name": "data"], "spec": claim])
            if volume.zones != nil {
                try await server.until("the claim's volume", path) { $0.first?["status", "phase"] == "Bound" }
            }
        }

        @Test(arguments: selection) func `the scheduler obeys node selectors and node affinity`(
            testCase: SchedulingCase
        ) async throws { try await check(testCase) }

        @Test(arguments: taints) func `the scheduler obeys taints and cordons`(testCase: SchedulingCase) async throws {
            try await check(testCase)
        }

        @Test(arguments: capacityCases) func `the scheduler requires free capacity and free host ports`(
            testCase: SchedulingCase
        ) async throws { try await check(testCase) }

        @Test(arguments: interPodCases) func `the scheduler obeys pod affinity, anti-affinity and topology spread`(
            testCase: SchedulingCase
        ) async throws { try await check(testCase) }

        /// Checks a case on three new nodes that only the pods of this test select.
        private func check(
            _ testCase: SchedulingCase,
            before: (APIServerUnderTest, String) async throws -> Void = { _, _ in },
            after: (APIServerUnderTest, String) async throws -> Void = { _, _ in }
        ) async throws {
            try await inNamespace { server, namespace in
                let names = ["a", "b", "c"].map { "\(namespace)-\($0)" }
                let nodes = names.enumerated().map { index, name in
                    let labels = FakeAPIJSONValue(["contract": namespace])
                    return ManifestBuilder.node(
                        name,
                        labels: labels.with(testCase.labels.isEmpty ? [:] : testCase.labels[index]),
                        taints: testCase.taints.isEmpty ? [] : testCase.taints[index],
                        resources: testCase.resources.isEmpty ? [:] : testCase.resources[index],
                        unschedulable: testCase.cordoned.contains(index)
                    )
                }
                try await server.withNodes(nodes) { _ in
                    try await before(server, namespace)
                    try await place(testCase, names, namespace, server)
                    try await after(server, namespace)
                }
            }
        }

        private func place(
            _ testCase: SchedulingCase,
            _ names: [String],
            _ namespace: String,
            _ server: APIServerUnderTest
        ) async throws {
            let cordon = "node.kubernetes.io/unschedulable"
            let own = "/api/v1/nodes?labelSelector=contract%3D\(namespace)"
            try await server.until("the nodes at rest", own) { nodes in
                nodes.count == 3
                    && nodes.allSatisfy { node in
                        !node.taints.contains { $0.hasSuffix("not-ready") || $0.hasSuffix("unreachable") }
                            && node.taints.contains(cordon) == (node["spec", "unschedulable"] == true)
                    }
            }
            let path = server.path(namespace, "pods")
            for (index, other) in testCase.present.enumerated() {
                var spec = ManifestBuilder.spec(other.spec)
                spec["nodeName"] = .string(names[other.node])
                spec["nodeSelector"] = nil
                try await server.create(path, ManifestBuilder.pod("other-\(index)", labels: other.labels, spec: spec))
            }
            var spec = ManifestBuilder.spec(testCase.spec, requests: testCase.requests, ports: testCase.ports)
            spec["nodeSelector"] = testCase.spec["nodeSelector"]
            spec["nodeSelector", "contract"] = .string(namespace)
            if testCase.requests["example.com/gpu"] != nil {
                var container = spec["containers"]?.array?.first ?? [:]
                container["resources", "limits"] = ["example.com/gpu": "1"]
                spec["containers"] = [container]
            }
            try await server.create(path, ManifestBuilder.pod("subject", labels: testCase.own, spec: spec))
            let query = path + "?fieldSelector=metadata.name%3Dsubject"
            let pods = try await server.until("a place, or none", query) { pods in
                pods.first?.nodeName != nil || pods.first?.condition("PodScheduled") == "False"
            }
            let place = pods.first?.nodeName
            if testCase.allowedNodes.isEmpty {
                #expect(place == nil)
                let conditions = pods.first?["status", "conditions"]?.array ?? []
                let scheduled = conditions.first { $0["type"] == "PodScheduled" }
                #expect(scheduled?["reason"] == "Unschedulable")
                #expect(pods.first?["status", "phase"] == "Pending")
            } else {
                #expect(testCase.allowedNodes.map { names[$0] }.contains(place ?? ""))
            }
        }
    }
}
