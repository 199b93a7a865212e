import NIOHTTP1
import Testing

@testable import Kubernetes

struct SteeringTaintTests {
    private static let mark = #"{"key":"evenkeel.io/to-be-serviced","effect":"PreferNoSchedule"}"#
    private static let other =
        #"{"key":"node.kubernetes.io/unreachable","effect":"NoExecute","timeAdded":"2026-11-25T06:25:56Z"}"#
    private static let signFirst = #"{"op":"add","path":"/metadata/annotations","value":{\#(owned("run-1"))}}"#
    private static let sign = #"{"op":"add","path":"/metadata/annotations/evenkeel.io~1steered-by","value":"run-1"}"#
    private static let unsign = #"{"op":"remove","path":"/metadata/annotations/evenkeel.io~1steered-by"}"#
    private static let taintFirst = #"{"op":"add","path":"/spec/taints","value":[\#(mark)]}"#
    private static let taint = #"{"op":"add","path":"/spec/taints/-","value":\#(mark)}"#

    private static func owned(_ run: String) -> String { #""evenkeel.io/steered-by":"\#(run)""# }
    private static func untaint(_ index: Int) -> String { #"{"op":"remove","path":"/spec/taints/\#(index)"}"# }

    private static func node(_ annotations: String? = nil, taints: [String]? = nil, version: Int = 7) -> StubResponse {
        let metadata = (annotations.map { #""annotations":{\#($0)},"# } ?? "") + #""resourceVersion":"\#(version)""#
        let spec = taints.map { #""taints":[\#($0.joined(separator: ","))]"# } ?? ""
        return .json(object("n1", kind: "Node", metadata, spec: spec))
    }

    private static func write(_ changes: String..., version: Int = 7) -> [String] {
        let condition = #"{"op":"replace","path":"/metadata/resourceVersion","value":"\#(version)"}"#
        return ["[\(condition),\(changes.joined(separator: ","))]"]
    }

    /// Returns the patches for a node with these read responses. With two reads, the first patch gets a conflict.
    private func writes(
        _ reads: [StubResponse],
        _ body: (KubernetesClient) async throws -> Void
    ) async throws -> [String] {
        let answers: [StubResponse] = reads.dropFirst().map { _ in .conflict } + [.json("{}")]
        let call = try await StubAPIServer.call(
            ["GET /api/v1/nodes/n1": reads, "PATCH /api/v1/nodes/n1": answers],
            body
        )
        #expect(call.failure == "")
        let writes = call.api.requests("PATCH /api/v1/nodes/n1")
        #expect(writes.allSatisfy { $0.headers["Content-Type"] == ["application/json-patch+json"] })
        return writes.map(\.body)
    }

    private static let marks: [(String, [StubResponse], [String])] = [
        ("a bare node", [node()], write(signFirst, taintFirst)),
        ("beside others", [node(#""a":"b""#, taints: [other])], write(sign, taint)),
        ("an earlier run's mark", [node(owned("run-0"), taints: [other, mark])], write(sign)),
        ("our name without a mark", [node(owned("run-1"), taints: [])], write(sign, taintFirst)),
        ("somebody else's mark", [node(taints: [mark])], []),
        ("ours", [node(owned("run-1"), taints: [mark])], []), ("gone", [], []),
        (
            "read again after a conflict", [node(taints: []), node(taints: [other], version: 8)],
            write(signFirst, taintFirst) + write(signFirst, taint, version: 8)
        ),
    ]

    @Test(arguments: marks)
    func `the steering taint is set with one conditional write`(
        name: String,
        reads: [StubResponse],
        sent: [String]
    ) async throws {
        #expect(try await writes(reads) { try await $0.addPreferNoScheduleTaint(node: "n1", owner: "run-1") } == sent)
    }

    private static let unmarks: [(String, [StubResponse], [String])] = [
        ("the second taint", [node(owned("run-0"), taints: [other, mark])], write(unsign, untaint(1))),
        ("the first taint", [node(owned("run-0"), taints: [mark, other])], write(unsign, untaint(0))),
        ("our name without a mark", [node(owned("run-0"), taints: [other])], write(unsign)),
        ("a mark without our name", [node(taints: [mark])], []), ("gone", [], []),
    ]

    @Test(arguments: unmarks)
    func `only Evenkeel's own taint is removed, together with its owner annotation`(
        name: String,
        reads: [StubResponse],
        sent: [String]
    ) async throws {
        #expect(try await writes(reads) { try await $0.removePreferNoScheduleTaint(node: "n1") } == sent)
    }
}
