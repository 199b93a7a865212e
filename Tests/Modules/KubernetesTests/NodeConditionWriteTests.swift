import BackendAPI
import ClusterModel
import Foundation
import NIOHTTP1
import Testing

@testable import Kubernetes

/// Tests the node conditions for maintenance that Kubernetes 1.37 defines.
struct NodeConditionWriteTests {
    private static let get = "GET /api/v1/nodes/n1"
    private static let patch = "PATCH /api/v1/nodes/n1/status"
    private static let ready = condition("Ready", "KubeletReady")
    private static let ours = condition("DrainInProgress", "EvenkeelDrainStarted", "its pods leave")

    private static func condition(_ type: String, _ reason: String, _ text: String = "") -> String {
        #"{"type":"\#(type)","status":"True","reason":"\#(reason)","message":"\#(text)"}"#
    }

    /// Returns the conditions that are patched, indexed by type. Nil if no patch is sent.
    private func write(
        _ signs: [MaintenanceNodeCondition],
        over conditions: [String]
    ) async throws -> [String: [String: String]]? {
        let node = """
            {"kind":"Node","metadata":{"name":"n1","resourceVersion":"7"},\
            "status":{"conditions":[\(conditions.joined(separator: ","))]}}
            """
        return try await StubAPIServer.withClient([Self.get: [.json(node)], Self.patch: [.json("{}")]]) { client, api in
            try await client.setConditions(signs, on: "n1")
            guard let request = api.requests(Self.patch).first else { return nil }
            #expect(request.headers["content-type"] == ["application/strategic-merge-patch+json"])
            struct Patch: Decodable {
                struct Status: Decodable { var conditions: [[String: String]] }
                struct Metadata: Decodable { var resourceVersion: String }
                var metadata: Metadata
                var status: Status
            }
            let patch = try JSONDecoder().decode(Patch.self, from: Data(request.body.utf8))
            #expect(patch.metadata.resourceVersion == "7")
            return Dictionary(uniqueKeysWithValues: patch.status.conditions.map { ($0["type"] ?? "", $0) })
        }
    }

    @Test func `a new condition is written, and outdated ones are removed`() async throws {
        let written = try await write([MaintenanceNodeCondition(.drained, "empty")], over: [Self.ready, Self.ours])
        #expect(written?.keys.sorted() == ["DrainInProgress", "Drained"])
        #expect(written?["DrainInProgress"]?["$patch"] == "delete")
        let drained = try #require(written?["Drained"])
        #expect(["status", "reason", "message"].map { drained[$0] } == ["True", "EvenkeelDrainCompleted", "empty"])
        #expect(drained["lastTransitionTime"] != nil)
    }

    @Test func `a new message does not change the condition's lastTransitionTime`() async throws {
        let written = try await write([MaintenanceNodeCondition(.draining, "waits for shop/web-1")], over: [Self.ours])
        #expect(written?["DrainInProgress"]?["message"] == "waits for shop/web-1")
        #expect(written?["DrainInProgress"]?["lastTransitionTime"] == nil)
    }

    @Test func `unchanged conditions and those of other writers are not touched`() async throws {
        #expect(try await write([MaintenanceNodeCondition(.draining, "its pods leave")], over: [Self.ours]) == nil)
        #expect(try await write([], over: [Self.ready]) == nil)
        let theirs = Self.condition("MaintenancePlanned", "AdminRequested", "new disks")
        #expect(try await write([], over: [theirs]) == nil)
        #expect(try await write([MaintenanceNodeCondition(.planned, "tonight")], over: [theirs]) == nil)
    }

    @Test(arguments: [("v1.36.2", false), ("v1.37.0", true), ("v1.38.1+k3s1", true)])
    func `maintenance conditions are supported from Kubernetes 1.37 on`(version: String, hasSigns: Bool) async throws {
        let call = try await StubAPIServer.call(["GET /version": [.version(version)]]) {
            try await $0.supportsConditions()
        }
        #expect(try call.value == hasSigns)
    }

    @Test func `Evenkeel's own conditions do not count as external maintenance`() throws {
        func node(_ condition: String) throws -> Node {
            try readNode(#"{"metadata":{"name":"n1"},"status":{"conditions":[\#(condition)]}}"#)
        }
        let own = try node(Self.ours)
        #expect(own.externalMaintenance == nil && own.hasMaintenanceConditions)
        let theirs = try node(Self.condition("DrainInProgress", "KubectlDrainStarted"))
        #expect(theirs.externalMaintenance != nil && !theirs.hasMaintenanceConditions)
    }
}
