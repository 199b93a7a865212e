import BackendAPI
import ClusterModel
import TestClocks
import Testing

@testable import Kubernetes

/// Tests temporary and permanent 401 and 403 responses.
struct AuthorizationRetryTests {
    private static let get = "GET /api/v1/nodes/n1"
    private static let node = StubResponse.json(object("n1"))

    @Test(arguments: [401, 403]) func `a request that was allowed before is retried until it is allowed again`(
        code: Int
    ) async throws {
        let refusals = [StubResponse](repeating: code == 401 ? .badToken : .forbidden, count: 5)
        let call = try await StubAPIServer.call([Self.get: [Self.node] + refusals + [Self.node]]) {
            try await [$0.readNode("n1")?.name, $0.readNode("n1")?.name]
        }
        #expect(try call.value == ["n1", "n1"])
        #expect(call.waits.count == 5)
    }

    @Test(arguments: [
        (401, "update the kubeconfig with a new token or client certificate"),
        (403, "bind a role that grants this permission"),
    ])
    func `a 401 or 403 that lasts for a minute is final`(code: Int, fix: String) async throws {
        let time = AutoAdvancingClock()
        let script: StubResponses = [Self.get: [Self.node, code == 401 ? .badToken : .forbidden]]
        try await StubAPIServer.withClient(script, time: time) { client, api in
            _ = try await client.readNode("n1")
            let error = await #expect(throws: ClusterAPIError.self) { try await client.readNode("n1") }
            #expect(error?.kind == "refused" && error?.description.contains(fix) == true)
            #expect((60...70).contains(time.waits.reduce(.zero, +).seconds))
            let asked = api.requests(Self.get).count
            await #expect(throws: ClusterAPIError.self) { try await client.readNode("n1") }
            #expect(api.requests(Self.get).count == asked + 1, "nobody waits for it again")
        }
    }

    @Test func `a request that was never allowed fails at once, unless the server was just unreachable`() async throws {
        let never = try await StubAPIServer.call([Self.get: [.forbidden, Self.node]]) { try await $0.readNode("n1") }
        #expect(never.failure.hasPrefix("refused") && never.waits.isEmpty)
        let back = try await StubAPIServer.call([Self.get: [.unavailable, .forbidden, Self.node]]) {
            try await $0.readNode("n1")
        }
        #expect(try back.value?.name == "n1")
    }

    @Test(arguments: [StubResponse.forbidden, .badToken])
    func `the error for a starting server has no advice about roles or tokens`(refusal: StubResponse) async throws {
        try await StubAPIServer.withClient(["GET /readyz": [.json("ok"), refusal]]) { client, _ in
            #expect(try await client.isReady())
            let error = try #require(
                await #expect(throws: ClusterAPIError.self) { try await client.confirmLiveState() }
            )
            #expect(error.kind == "unreachable" && error.description.contains("the API server may still be starting"))
            #expect(!error.description.contains("bind a role") && !error.description.contains("new token"))
        }
    }

    @Test(arguments: [[StubResponse.badToken], [.json("ok"), .badToken], [.json("ok"), .forbidden]])
    func `a rejected credential says nothing about the readiness of the server`(answers: [StubResponse]) async throws {
        let call = try await StubAPIServer.call(["GET /readyz": answers]) { client in
            for _ in answers { _ = try await client.isReady() }
        }
        #expect(call.failure.hasPrefix("refused"))
    }

    @Test func `a new kind of request is retried too, while the server denies what it allowed before`() async throws {
        let script: StubResponses = ["GET /readyz": [.json("ok"), .forbidden], Self.get: [.forbidden, Self.node]]
        let call = try await StubAPIServer.call(script) { client in
            for _ in 0..<2 { _ = try? await client.isReady() }
            return try await client.readNode("n1")
        }
        #expect(try call.value?.name == "n1")
    }

    @Test func `a 403 about the object itself, such as a quota, is not retried`() async throws {
        let quota = #"{"kind":"Status","reason":"Forbidden","message":"exceeded quota: pods=1","code":403}"#
        let call = try await StubAPIServer.call([Self.get: [Self.node, .json(quota, status: 403)]]) { client in
            for _ in 0..<2 { _ = try await client.readNode("n1") }
        }
        #expect(!call.failure.isEmpty && call.waits.isEmpty)
        #expect(call.api.requests(Self.get).count == 2)
    }
}
