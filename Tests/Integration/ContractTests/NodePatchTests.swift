import Simulation
import Testing

extension Contract {
    /// Tests how patches change the cordon, annotations and taints of a node.
    struct NodePatchTests {
        @Test(arguments: [PatchFormat.merge, .strategic, .json])
        func `any patch type can cordon a node, and a controller adds and removes the taint`(
            format: PatchFormat
        ) async throws {
            try await onNode { server, path, made in
                let own = "/api/v1/nodes?fieldSelector=metadata.name%3D\(made.name)"
                let cordon = "node.kubernetes.io/unschedulable"
                let patch: FakeAPIJSONValue =
                    format == .json
                    ? [["op": "add", "path": "/spec/unschedulable", "value": true]] : ["spec": ["unschedulable": true]]
                let shut = try await server.patch(path, patch, format)
                #expect(shut.status == 200, "\(shut.text)")
                #expect(shut.json["spec", "unschedulable"] == true)
                #expect(!shut.json.taints.contains(cordon))
                try await server.until("the taint", own) { nodes in
                    nodes.first?["spec", "taints"]?.array?.contains {
                        $0["key"]?.string == cordon && $0["effect"] == "NoSchedule"
                    } == true
                }
                let open = try await server.patch(path, ["spec": ["unschedulable": .null]])
                #expect(open.status == 200)
                #expect(open.json["spec", "unschedulable"] == nil)
                #expect(open.json.taints.contains(cordon))
                try await server.until("no taint", own) { $0.first?.taints.contains(cordon) == false }
            }
        }

        @Test func `unschedulable false is omitted from the response`() async throws {
            try await onNode { server, path, _ in
                let answer = try await server.patch(path, ["spec": ["unschedulable": false]], .strategic)
                #expect(answer.status == 200)
                #expect(answer.json["spec", "unschedulable"] == nil)
            }
        }

        @Test(arguments: [PatchFormat.merge, .strategic])
        func `a patch that changes nothing leaves the version as it was`(format: PatchFormat) async throws {
            try await onNode({ ManifestBuilder.node($0, unschedulable: true) }) { server, path, made in
                let own = "/api/v1/nodes?fieldSelector=metadata.name%3D\(made.name)"
                let node = try await server.until("the node at rest", own) {
                    $0.first?.taints == ["node.kubernetes.io/unschedulable"]
                }
                let answer = try await server.patch(path, ["spec": ["unschedulable": true]], format)
                #expect(answer.status == 200)
                #expect(answer.json.revision == node.first?.revision)
            }
        }

        @Test func `a patch with the current version succeeds, and repeating it is a conflict`() async throws {
            try await onNode { server, path, _ in
                let seen = try await server.send("GET", path).json
                var change: FakeAPIJSONValue = ["resourceVersion": .string(seen.revision), "annotations": ["a": "1"]]
                let first = try await server.patch(path, ["metadata": change])
                // A controller may have written in between.
                guard first.status == 200 else {
                    #expect(first.status == 409)
                    return
                }
                #expect(first.json.revision != seen.revision)
                change["annotations", "a"] = "2"
                let second = try await server.patch(path, ["metadata": change])
                #expect(second.status == 409)
                #expect(second.reason == "Conflict")
            }
        }

        @Test(arguments: [PatchFormat.merge, .strategic])
        func `a patch adds an annotation without changing others, and null removes it`(format: PatchFormat) async throws
        {
            try await onNode { server, path, _ in
                for (key, value): (String, FakeAPIJSONValue) in [("x", "1"), ("y", "2"), ("x", .null)] {
                    let change = FakeAPIJSONValue.object(JSONObject([("evenkeel.io/\(key)", value)]))
                    let answer = try await server.patch(path, ["metadata": ["annotations": change]], format)
                    #expect(answer.status == 200)
                    #expect(
                        answer.json["metadata", "annotations", "evenkeel.io/\(key)"] == (value.isNull ? nil : value)
                    )
                }
                let node = try await server.send("GET", path).json
                #expect(node["metadata", "annotations", "evenkeel.io/y"] == "2")
            }
        }

        struct TaintCase: Sendable, CustomTestStringConvertible {
            var format: PatchFormat
            var patch: FakeAPIJSONValue
            /// The taint keys after the patch. Nil if the patch is invalid.
            var keys: [String]?

            var testDescription: String { "\(format) \(patch.text)" }
        }

        private static let others: FakeAPIJSONValue = ["spec": ["taints": [["key": "c", "effect": "NoSchedule"]]]]
        private static let first: FakeAPIJSONValue = ["op": "remove", "path": "/spec/taints/0"]

        /// Patches for a node that has the taints `a` and `b`.
        static let taints = [
            TaintCase(format: .merge, patch: others, keys: ["c"]),
            TaintCase(format: .strategic, patch: others, keys: ["c"]),
            TaintCase(format: .merge, patch: ["spec": ["taints": .null]], keys: []),
            TaintCase(format: .merge, patch: ["spec": ["taints": [["key": "c"]]]]),
            TaintCase(
                format: .json,
                patch: [["op": "add", "path": "/spec/taints/-", "value": ["key": "c", "effect": "PreferNoSchedule"]]],
                keys: ["a", "b", "c"]
            ),
            TaintCase(
                format: .json,
                patch: [["op": "test", "path": "/spec/taints/0/key", "value": "a"], first],
                keys: ["b"]
            ),
            TaintCase(format: .json, patch: [first, ["op": "test", "path": "/spec/taints/0/key", "value": "a"]]),
            TaintCase(
                format: .json,
                patch: [["op": "replace", "path": "/spec/taints/1/key", "value": "c"]],
                keys: ["a", "c"]
            ),
            TaintCase(format: .json, patch: [["op": "replace", "path": "/spec/taints/7/key", "value": "c"]]),
            TaintCase(format: .json, patch: [["op": "remove", "path": "/spec/taints/7"]]),
        ]

        @Test(arguments: taints)
        func `merge patches replace all taints, and only a JSON patch changes a single one`(
            change: TaintCase
        ) async throws {
            let taints: [FakeAPIJSONValue] = [
                ["key": "a", "value": "1", "effect": "NoSchedule"], ["key": "b", "effect": "PreferNoSchedule"],
            ]
            try await onNode({ ManifestBuilder.node($0, taints: taints) }) { server, path, _ in
                let answer = try await server.patch(path, change.patch, change.format)
                #expect(answer.status == (change.keys == nil ? 422 : 200), "\(answer.text)")
                if change.keys == nil { #expect(answer.reason == "Invalid") }
                // Check the response of a valid patch. The controller that removes the not-ready taint may write the
                // old list back later.
                let node = try await change.keys == nil ? server.send("GET", path).json : answer.json
                let keys = node.taints.filter { !$0.hasPrefix("node.kubernetes.io/") }
                #expect(keys == change.keys ?? ["a", "b"])
            }
        }

        @Test func `a JSON patch with a stale version changes nothing`() async throws {
            try await onNode { server, path, made in
                let patch: FakeAPIJSONValue = [
                    ["op": "replace", "path": "/metadata/resourceVersion", "value": "1"],
                    ["op": "add", "path": "/metadata/labels/x", "value": "y"],
                ]
                let answer = try await server.patch(path, patch, .json)
                #expect(answer.status == 409, "\(answer.text)")
                let seen = try await server.send("GET", path).json
                #expect(seen["metadata", "labels", "x"] == nil)
                #expect(seen.uid == made.uid)
            }
        }

        @Test func `a PUT of an old version is a conflict`() async throws {
            try await onNode { server, path, made in
                var old = try await server.send("GET", path).json
                try await server.patch(path, ["metadata": ["labels": ["x": "y"]]])
                old["metadata", "labels", "x"] = "z"
                let answer = try await server.send("PUT", path, old)
                #expect(answer.status == 409, "\(answer.text)")
                #expect(answer.json["details", "name"]?.string == made.name)
            }
        }

        @Test func `a dry run returns the patched object but changes nothing`() async throws {
            try await onNode { server, path, _ in
                let answer = try await server.patch(path + "?dryRun=All", ["metadata": ["labels": ["x": "y"]]])
                #expect(answer.status == 200, "\(answer.text)")
                #expect(answer.json["metadata", "labels", "x"] == "y")
                #expect(try await server.send("GET", path).json["metadata", "labels", "x"] == nil)
            }
        }
    }
}
