import Simulation
import Testing

extension Contract {
    /// Tests the Lease API, which Evenkeel uses to lock the cluster.
    struct LeaseTests {
        /// Creates a Lease, and calls `body` with its path and the created object.
        private func onLease(_ body: (APIServerUnderTest, String, FakeAPIJSONValue) async throws -> Void) async throws {
            try await inNamespace { server, namespace in
                let path = server.path(namespace, "leases")
                let made = try await server.create(path, Self.lease)
                try await body(server, path + "/lock", made)
            }
        }

        private static let lease: FakeAPIJSONValue = [
            "apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": ["name": "lock"],
            "spec": [
                "holderIdentity": "run-1", "leaseDurationSeconds": 30, "renewTime": "2026-11-25T10:00:00.000000Z",
                "acquireTime": "2026-11-25T10:00:00.000000Z", "leaseTransitions": 0,
            ],
        ]

        @Test func `creating a second Lease of the same name fails with AlreadyExists`() async throws {
            try await inNamespace { server, namespace in
                let path = server.path(namespace, "leases")
                try await server.create(path, Self.lease)
                let answer = try await server.send("POST", path, Self.lease)
                #expect(answer.status == 409)
                #expect(answer.reason == "AlreadyExists")
            }
        }

        @Test func `a write with the current version renews the Lease, and with an old one is a conflict`() async throws
        {
            try await onLease { server, path, made in
                var next = made
                next["spec", "renewTime"] = "2026-11-25T10:00:10.000000Z"
                let won = try await server.send("PUT", path, next)
                #expect(won.status == 200, "\(won.text)")
                #expect(won.json.revision != made.revision)
                next["spec", "holderIdentity"] = "run-2"
                let lost = try await server.send("PUT", path, next)
                #expect(lost.status == 409)
                #expect(lost.reason == "Conflict")
                let seen = try await server.send("GET", path).json
                #expect(seen["spec", "holderIdentity"] == "run-1")
                #expect(seen["spec", "renewTime"] == "2026-11-25T10:00:10.000000Z")
            }
        }

        @Test func `a PUT without a version is invalid`() async throws {
            try await onLease { server, path, _ in
                let answer = try await server.send("PUT", path, Self.lease)
                #expect(answer.status == 422)
                #expect(answer.json.fields.contains("metadata.resourceVersion"))
            }
        }

        static let times: [(text: String, status: Int)] = [
            ("2026-11-25T10:00:00.123456+09:00", 200), ("2026-11-25T10:00:00Z", 400), ("2026-11-25T10:00:00.1Z", 400),
            ("2026-11-25T10:00:00.1234567Z", 400), ("2026-11-25T10:00:00.000000000Z", 400), ("soon", 400), ("", 400),
            ("2026-11-25 10:00:00.000000Z", 400), ("2026-11-25T10:00:00.000000", 400),
        ]

        @Test(arguments: times, ["renewTime", "acquireTime"])
        func `times have six decimals`(time: (text: String, status: Int), field: String) async throws {
            try await onLease { server, path, made in
                var next = made
                next["spec", field] = .string(time.text)
                let answer = try await server.send("PUT", path, next)
                #expect(answer.status == time.status, "\(answer.text)")
                if time.status == 400 { #expect(answer.reason == "BadRequest") }
            }
        }

        @Test(arguments: [0, -1])
        func `a duration of zero or less is invalid`(seconds: Int) async throws {
            try await onLease { server, path, made in
                var next = made
                next["spec", "leaseDurationSeconds"] = FakeAPIJSONValue(seconds)
                let answer = try await server.send("PUT", path, next)
                #expect(answer.status == 422, "\(answer.text)")
                #expect(answer.json.fields == ["spec.leaseDurationSeconds"])
            }
        }

        @Test func `an empty holder identity releases the Lease`() async throws {
            try await onLease { server, path, made in
                var next = made
                next["spec"] = FakeAPIJSONValue(["holderIdentity": ""]).with(["leaseDurationSeconds": 1])
                let answer = try await server.send("PUT", path, next)
                #expect(answer.status == 200, "\(answer.text)")
                #expect(answer.json["spec", "holderIdentity"]?.string ?? "" == "")
            }
        }
    }
}
