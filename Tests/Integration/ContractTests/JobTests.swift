import Simulation
import Testing

extension Contract {
    /// Tests PDBs for pods of Jobs, which have no scale subresource.
    struct JobTests {
        @Test(arguments: [(minimum: 1, status: 201), (minimum: 2, status: 429)])
        func `an integer minAvailable works for the pods of a Job`(
            minimum: Int,
            status: Int
        ) async throws {
            try await inNamespace { server, namespace in
                let pods = try await server.run("jobs", 2, in: namespace)
                try await server.protect(namespace, ["minAvailable": FakeAPIJSONValue(minimum)], allows: 2 - minimum)
                let answer = try await server.evict(namespace, pods[0].name)
                #expect(answer.status == status, "\(answer.text)")
            }
        }

        @Test(arguments: [["maxUnavailable": 1], ["minAvailable": "50%"]] as [FakeAPIJSONValue])
        func `a PDB that needs a scale allows no eviction of the pods of a Job`(
            rule: FakeAPIJSONValue
        ) async throws {
            try await inNamespace { server, namespace in
                let pods = try await server.run("jobs", 2, in: namespace)
                // Do not wait for the PDB status, because the controller never computes it.
                try await server.create(server.path(namespace, "poddisruptionbudgets"), ManifestBuilder.budget(rule))
                let answer = try await server.evict(namespace, pods[0].name)
                #expect(answer.status == 429, "\(answer.text)")
                #expect(try await server.ready(2, in: namespace).count == 2)
            }
        }

        @Test func `a succeeded Job pod is evicted regardless of the PDB`() async throws {
            try await inNamespace { server, namespace in
                let pod = try await server.run("jobs", 1, in: namespace)[0].name
                try await server.protect(namespace, ["minAvailable": 1], allows: 0)
                let path = server.path(namespace, "pods") + "/\(pod)/status"
                let done = try await server.patch(path, ["status": ["phase": "Succeeded"]])
                #expect(done.status == 200, "\(done.text)")
                #expect(try await server.evict(namespace, pod).status == 201)
            }
        }
    }
}
