import Simulation
import Testing

extension Contract {
    /// Where the scheduler puts a pod, and where it does not.
    struct SchedulingTests {
        struct VolumeCase: Sendable, CustomTestStringConvertible {
            var testDescription: String
            /// Zones that the volume can be reached from; nil for a claim without a volume.
            var zones: [FakeAPIJSONValue]?
            var hasClaim = true
            var places: Set<Int>
        }

        static let volumes = [
            VolumeCase(testDescription: "a volume of one zone", zones: ["b"], places: [2]),
            VolumeCase(testDescription: "a volume of two zones", zones: ["a", "b"], places: [0, 1, 2]),
            VolumeCase(testDescription: "a volume of a zone that is not there", zones: ["x"], places: []),
            VolumeCase(testDescription: "a claim that is not there", hasClaim: false, places: []),
            VolumeCase(testDescription: "a claim without a volume", places: []),
        ]

        @Test(arguments: volumes) func `a pod follows its volume`(volume: VolumeCase) async throws {
            var what = SchedulingCase(name: volume.testDescription, labels: Self.zones, places: volume.places)
            what.spec = ["volumes": [["name": "data", "persistentVolumeClaim": ["claimName": "data"]]]]
            try await hold(what) { server, namespace in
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

        @Test(arguments: selection) func `a pod chooses its nodes`(what: SchedulingCase) async throws {
            try await hold(what)
        }

        @Test(arguments: taints) func `a node chooses its pods`(what: SchedulingCase) async throws {
            try await hold(what)
        }

        @Test(arguments: room) func `a pod needs room`(what: SchedulingCase) async throws { try await hold(what) }

        @Test(arguments: company) func `a pod chooses its company`(what: SchedulingCase) async throws {
            try await hold(what)
        }

        /// Holds the scheduler to a case on three nodes that only the namespace's pods choose.
        private func hold(
            _ what: SchedulingCase,
            before: (APIServerUnderTest, String) async throws -> Void = { _, _ in },
            after: (APIServerUnderTest, String) async throws -> Void = { _, _ in }
        ) async throws {
            try await inNamespace { server, namespace in
                let names = ["a", "b", "c"].map { "\(namespace)-\($0)" }
                let nodes = names.enumerated().map { index, name in
                    let labels = FakeAPIJSONValue(["contract": namespace])
                    return ManifestBuilder.node(
                        name,
                        labels: labels.with(what.labels.isEmpty ? [:] : what.labels[index]),
                        taints: what.taints.isEmpty ? [] : what.taints[index],
                        resources: what.resources.isEmpty ? [:] : what.resources[index],
                        unschedulable: what.cordoned.contains(index)
                    )
                }
                try await server.withNodes(nodes) { _ in
                    try await before(server, namespace)
                    try await place(what, names, namespace, server)
                    try await after(server, namespace)
                }
            }
        }

        private func place(
            _ what: SchedulingCase,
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
            for (index, other) in what.present.enumerated() {
                var spec = ManifestBuilder.spec(other.spec)
                spec["nodeName"] = .string(names[other.node])
                spec["nodeSelector"] = nil
                try await server.create(path, ManifestBuilder.pod("other-\(index)", labels: other.labels, spec: spec))
            }
            var spec = ManifestBuilder.spec(what.spec, requests: what.requests, ports: what.ports)
            spec["nodeSelector"] = what.spec["nodeSelector"]
            spec["nodeSelector", "contract"] = .string(namespace)
            if what.requests["example.com/gpu"] != nil {
                var container = spec["containers"]?.array?.first ?? [:]
                container["resources", "limits"] = ["example.com/gpu": "1"]
                spec["containers"] = [container]
            }
            try await server.create(path, ManifestBuilder.pod("subject", labels: what.own, spec: spec))
            let query = path + "?fieldSelector=metadata.name%3Dsubject"
            let pods = try await server.until("a place, or none", query) { pods in
                pods.first?.nodeName != nil || pods.first?.condition("PodScheduled") == "False"
            }
            let place = pods.first?.nodeName
            if what.places.isEmpty {
                #expect(place == nil)
                let conditions = pods.first?["status", "conditions"]?.array ?? []
                let scheduled = conditions.first { $0["type"] == "PodScheduled" }
                #expect(scheduled?["reason"] == "Unschedulable")
                #expect(pods.first?["status", "phase"] == "Pending")
            } else {
                #expect(what.places.map { names[$0] }.contains(place ?? ""))
            }
        }
    }
}
