import BackendAPI
import ClusterModel
import NIOHTTP1
import Testing

@testable import Kubernetes

struct NodeTests {
    private static let get = "GET /api/v1/nodes/n1"
    private static let patch = "PATCH /api/v1/nodes/n1"
    private static let done = StubResponse.json(#"{"kind":"Node"}"#)

    private static func node(cordoned: Bool = false, by run: String? = nil, version: Int = 7) -> StubResponse {
        let annotations = run.map { #""annotations":{"evenkeel.io/cordoned-by":"\#($0)"},"# } ?? ""
        let spec = cordoned ? #""unschedulable":true"# : ""
        return .json(object("n1", kind: "Node", annotations + #""resourceVersion":"\#(version)""#, spec: spec))
    }

    /// Each case has a name, the read responses, the write responses, the outcome, and the `resourceVersion` of each
    /// write.
    private static let cordons: [(String, [StubResponse], [StubResponse], CordonOutcome?, [Int])] = [
        ("open", [node()], [done], .cordoned, [7]),
        ("gone", [], [], .gone, []),
        ("ours", [node(cordoned: true, by: "run-1")], [], .alreadyOurs, []),
        ("another run's", [node(cordoned: true, by: "run-0")], [], .cordonedByOther(owner: "run-0"), []),
        ("a person's", [node(cordoned: true)], [], .cordonedByOther(owner: nil), []),
        ("read again after a conflict", [node(), node(version: 8)], [.conflict, done], .cordoned, [7, 8]),
        ("a conflict shows a cordon", [node(), node(cordoned: true)], [.conflict], .cordonedByOther(owner: nil), [7]),
        ("read again after a 504", [node(), node(cordoned: true, by: "run-1")], [.timeout], .alreadyOurs, [7]),
        ("conflicts without end are given up", [node()], [.conflict], nil, Array(repeating: 7, count: 8)),
    ]

    @Test(arguments: cordons)
    func `a cordon is one conditional write that names its owner`(
        name: String,
        reads: [StubResponse],
        answers: [StubResponse],
        outcome: CordonOutcome?,
        versions: [Int]
    ) async throws {
        let script = [Self.get: reads, Self.patch: answers]
        let call = try await StubAPIServer.call(script) { try await $0.cordon(node: "n1", owner: "run-1") }
        #expect((try? call.value) == outcome)
        let writes = call.api.requests(Self.patch)
        let change = #""annotations":{"evenkeel.io/cordoned-by":"run-1"}},"spec":{"unschedulable":true}}"#
        #expect(writes.map(\.body) == versions.map { #"{"metadata":{"resourceVersion":"\#($0)",\#(change)"# })
        #expect(writes.allSatisfy { $0.headers["Content-Type"] == ["application/merge-patch+json"] })
    }

    private static let unsigned = #"{"metadata":{"resourceVersion":"7","annotations":{"evenkeel.io/cordoned-by":null}}"#
    private static let uncordons: [(String, [StubResponse], UncordonOutcome, [String])] = [
        ("ours", [node(cordoned: true, by: "run-1")], .uncordoned, [unsigned + #","spec":{"unschedulable":null}}"#]),
        ("another run's", [node(cordoned: true, by: "run-0")], .cordonedByOther(owner: "run-0"), []),
        ("a name that was left behind", [node(by: "run-1")], .nothingToDo, [unsigned + "}"]),
        ("open", [node()], .nothingToDo, []), ("gone", [], .nothingToDo, []),
    ]

    @Test(arguments: uncordons)
    func `only the owner uncordons, and the owner annotation is removed`(
        name: String,
        reads: [StubResponse],
        outcome: UncordonOutcome,
        writes: [String]
    ) async throws {
        let script = [Self.get: reads, Self.patch: [Self.done]]
        let call = try await StubAPIServer.call(script) { try await $0.uncordon(node: "n1", owner: "run-1") }
        #expect(try call.value == outcome)
        #expect(call.api.requests(Self.patch).map(\.body) == writes)
    }

    @Test func `a volume topology label is not copied to another node`() async throws {
        let driver = object("n1", spec: #""drivers":[{"name":"disk","topologyKeys":["example.com/rack"]}]"#)
        let script: StubResponses = [
            Self.get: [.json(object("n1", #""labels":{"pool":"gpu","example.com/rack":"r-1"}"#))],
            "GET /api/v1/nodes/n2": [.json(object("n2", #""labels":{}"#))],
            "GET /apis/storage.k8s.io/v1/csinodes": [.list("CSINode", [driver])],
        ]
        let call = try await StubAPIServer.call(script) { try await $0.metadataToCopy(from: "n1", for: "n2") }
        #expect(try call.value.labels == ["pool": "gpu"])
    }
}
