import Foundation
import Simulation
import Testing

extension Contract {
    /// Tests list and watch requests.
    struct ListAndWatchTests {
        /// Creates `count` Leases, the cheapest kind of object, and calls `body` with their collection path.
        private func onLeases(
            _ count: Int = 5,
            _ body: (APIServerUnderTest, String) async throws -> Void
        ) async throws {
            try await inNamespace { server, namespace in
                let path = server.path(namespace, "leases")
                for index in 0..<count { try await server.create(path, Self.lease(index)) }
                try await body(server, path)
            }
        }

        private static func lease(_ index: Int) -> FakeAPIJSONValue {
            var labels: FakeAPIJSONValue = ["index": .string("\(index)"), "parity": index % 2 == 0 ? "even" : "odd"]
            if index == 0 { labels["first"] = "" }
            return ["metadata": ["name": .string("lease-\(index)"), "labels": labels]]
        }

        @Test(arguments: [1, 2, 3, 5, 10])
        func `pages contain each object once, all at the same resource version`(limit: Int) async throws {
            try await onLeases { server, path in
                var names: [String] = []
                var versions: Set<String> = []
                var token = ""
                repeat {
                    let list = try await server.send("GET", "\(path)?limit=\(limit)&continue=\(token)").json
                    let items = list["items"]?.array ?? []
                    #expect(items.count <= limit)
                    #expect(list["kind"] == "LeaseList" && items.allSatisfy { $0["kind"] == nil })
                    names += items.map(\.name)
                    versions.insert(list.revision)
                    token = list["metadata", "continue"]?.string ?? ""
                    let left = list["metadata", "remainingItemCount"]?.integer
                    #expect(left == (token.isEmpty ? nil : 5 - names.count))
                } while !token.isEmpty
                #expect(names == (0..<5).map { "lease-\($0)" })
                #expect(versions.count == 1)
            }
        }

        @Test func `a write between two pages does not show in the second page`() async throws {
            try await onLeases { server, path in
                let first = try await server.send("GET", "\(path)?limit=3").json
                try await server.create(path, Self.lease(9))
                _ = try await server.send("DELETE", path + "/lease-4")
                let token = first["metadata", "continue"]?.string ?? ""
                let second = try await server.send("GET", "\(path)?limit=10&continue=\(token)").json
                #expect(second["items"]?.array?.map(\.name) == ["lease-3", "lease-4"])
            }
        }

        @Test func `a list with a selector has no remainingItemCount`() async throws {
            try await onLeases { server, path in
                let list = try await server.send("GET", "\(path)?limit=1&labelSelector=parity%3Deven").json
                #expect(list["metadata", "continue"]?.string?.isEmpty == false)
                #expect(list["metadata", "remainingItemCount"] == nil)
            }
        }

        static let selectors: [(String, [Int])] = [
            ("labelSelector=parity%3Deven", [0, 2, 4]), ("labelSelector=parity%3D%3Dodd", [1, 3]),
            ("labelSelector=parity%21%3Deven", [1, 3]), ("labelSelector=parity%3Deven,index%21%3D0", [2, 4]),
            ("labelSelector=index+in+(1,3,7)", [1, 3]), ("labelSelector=index+notin+(1,3)", [0, 2, 4]),
            ("labelSelector=first", [0]), ("labelSelector=%21first", [1, 2, 3, 4]), ("labelSelector=first%3D", [0]),
            ("labelSelector=nosuch%21%3Dx", [0, 1, 2, 3, 4]), ("labelSelector=nosuch", []),
            ("fieldSelector=metadata.name%3Dlease-2", [2]),
            ("fieldSelector=metadata.name%21%3Dlease-2", [0, 1, 3, 4]),
        ]

        @Test(arguments: selectors)
        func `label and field selectors filter a list`(selector: String, chosen: [Int]) async throws {
            try await onLeases { server, path in
                let list = try await server.send("GET", "\(path)?\(selector)")
                #expect(list.json["items"]?.array?.map(\.name) == chosen.map { "lease-\($0)" }, "\(list.text)")
            }
        }

        // MARK: Watches

        @Test func `a watch reports additions, changes and deletions with the whole object`() async throws {
            try await onLeases(1) { server, path in
                let version = try await server.send("GET", path).json.revision
                try await server.create(path, Self.lease(1))
                try await server.patch(path + "/lease-1", ["metadata": ["labels": ["x": "y"]]])
                _ = try await server.send("DELETE", path + "/lease-1")
                let events = try await server.events(path, from: version, first: 3)
                #expect(events.map { $0["type"] } == ["ADDED", "MODIFIED", "DELETED"])
                #expect(events.allSatisfy { $0["object"]?.name == "lease-1" && $0["object", "kind"] == "Lease" })
                let versions = events.compactMap { Int($0["object"]?.revision ?? "") }
                #expect(versions == versions.sorted())
                #expect(Set(versions).count == 3)
            }
        }

        @Test func `a watch resumes from the last seen version without gaps or duplicates`()
            async throws
        {
            try await onLeases(1) { server, path in
                var version = try await server.send("GET", path).json.revision
                for index in 1...4 { try await server.create(path, Self.lease(index)) }
                for index in 1...4 {
                    let event = try await server.events(path, from: version, first: 1)[0]
                    #expect(event["object"]?.name == "lease-\(index)")
                    version = event["object"]?.revision ?? ""
                }
            }
        }

        @Test(arguments: [nil, "0"] as [String?])
        func `a watch without a start version begins with the existing objects`(version: String?) async throws {
            try await onLeases(3) { server, path in
                let events = try await server.events(path, from: version, first: 3)
                #expect(events.allSatisfy { $0["type"] == "ADDED" })
                #expect(Set(events.map { $0["object"]?.name }) == ["lease-0", "lease-1", "lease-2"])
            }
        }

        @Test func `a timeout ends a watch without an event`() async throws {
            try await onLeases(1) { server, path in
                let version = try await server.send("GET", path).json.revision
                #expect(try await server.events(path, from: version, seconds: 1).isEmpty)
            }
        }

        @Test(arguments: [
            ("label", "mine%3Dyes", ["ADDED lease-0", "DELETED lease-0"]),
            ("field", "metadata.name%3Dlease-1", ["MODIFIED lease-1", "MODIFIED lease-1"]),
        ])
        func `a watch with a selector reports only objects that match, start to match or stop matching`(
            kind: String,
            selector: String,
            seen: [String]
        ) async throws {
            try await onLeases(2) { server, path in
                let version = try await server.send("GET", path).json.revision
                for value: FakeAPIJSONValue in ["yes", "no"] {
                    try await server.patch(path + "/lease-0", ["metadata": ["labels": ["mine": value]]])
                    try await server.patch(path + "/lease-1", ["metadata": ["labels": ["other": value]]])
                }
                let events = try await server.events(path, from: version, "&\(kind)Selector=\(selector)", first: 2)
                #expect(events.map { "\($0["type"]?.string ?? "") \($0["object"]?.name ?? "")" } == seen)
            }
        }

        @Test func `a watch from an expired version sends one 410 event and ends`() async throws {
            try await onLeases(1) { server, path in
                let events = try await server.events(path, from: "1", seconds: 5)
                // A real server that has not compacted its history yet still serves the old version.
                if server.isReal, events.first?["type"] == "ADDED" { return }
                #expect(events.map { $0["type"] } == ["ERROR"])
                #expect(events.first?["object", "code"] == 410)
                #expect(events.first?["object", "reason"] == "Expired")
            }
        }

        @Test
        func `an expired continue token is refused with 410 and a new token`()
            async throws
        {
            let server = try APIServerUnderTest.required()
            let first = try await server.send("GET", "/api/v1/nodes?limit=1").json
            let token = try #require(first["metadata", "continue"]?.string)
            let data = try #require(
                Data(base64Encoded: token + String(repeating: "=", count: (4 - token.count % 4) % 4))
            )
            var old = try FakeAPIJSONValue(parsing: Array(data))
            old["rv"] = 1
            let expired = Data(old.bytes).base64EncodedString().replacing("=", with: "")
            var answer = try await server.send("GET", "/api/v1/nodes?limit=1&continue=\(expired)")
            // The real test server compacts its history every few seconds, so wait for that.
            for _ in 0..<60 where answer.status == 200 {
                try await ContinuousClock().sleep(for: .seconds(1))
                answer = try await server.send("GET", "/api/v1/nodes?limit=1&continue=\(expired)")
            }
            #expect(answer.status == 410, "\(answer.text)")
            #expect(answer.reason == "Expired")
            let fresh = try #require(answer.json["metadata", "continue"]?.string)
            #expect(try await server.send("GET", "/api/v1/nodes?limit=1&continue=\(fresh)").status == 200)
        }

        @Test func `a list at a future resource version fails with 504 and Retry-After`() async throws {
            let path = "/api/v1/nodes?resourceVersion=999999999"
            let answer = try await APIServerUnderTest.required().send("GET", path)
            #expect(answer.status == 504, "\(answer.text)")
            #expect(answer.headers["retry-after"] == "1")
        }
    }
}
