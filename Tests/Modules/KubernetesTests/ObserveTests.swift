import BackendAPI
import ClusterModel
import Support
import Testing

@testable import Kubernetes

/// Tests observing a cluster: a list of all objects, then watches.
struct ObserveTests {
    private static let list = "GET /api/v1/pods"
    private static let watch = "WATCH /api/v1/pods"
    private static let replicaSets = "GET /apis/apps/v1/replicasets"

    private static func pod(_ name: String, _ version: Int, _ more: String = #""labels":{}"#) -> String {
        object(name, kind: "Pod", #""uid":"\#(name)","resourceVersion":"\#(version)""#, more)
    }

    private static func event(_ type: String, _ object: String) -> String {
        #"{"type":"\#(type)","object":\#(object)}"#
    }
    private static func added(_ pods: String...) -> StubResponse {
        .stream(pods.map { event("ADDED", $0) }, ends: false)
    }

    /// Returns the first `count` observations as text.
    private func observe(
        _ count: Int,
        _ script: StubResponses,
        pause: Duration = .zero
    ) async throws -> ClientCallResult<[String]> {
        try await StubAPIServer.call(script) { client in
            var seen: [String] = []
            for try await observation in client.observe() {
                seen.append(Self.describe(observation))
                if seen.count == count { break }
                if pause > .zero { try await client.time.sleep(until: client.time.now + pause) }
            }
            return seen
        }
    }

    private static func describe(_ observation: ClusterWatchEvent) -> String {
        switch observation {
        case .snapshot(let cluster): "snapshot " + cluster.pods.map(\.id.name).joined(separator: " ")
        case .change(.pod(let pod)): "pod \(pod.id.name) of \(pod.workload.map { "\($0)" } ?? "nobody")"
        case .change(.podGone(let id, let uid)): "gone \(id.name) \(uid)"
        case .change(let change): "\(change)"
        case .relisted(let changes): "relisted " + changes.map { describe(.change($0)) }.joined(separator: ", ")
        case .interrupted(let reason, _): reason.contains("503") ? "interrupted" : reason
        case .upToDate: "answered"
        }
    }

    /// Returns the `resourceVersion` from which each pod watch started.
    private func versions(_ call: ClientCallResult<[String]>) -> [Substring?] {
        call.api.requests(Self.watch).map { $0.query.split(separator: "&resourceVersion=").last }
    }

    @Test func `a snapshot comes first, then changes of the listed kinds, and deletions have their UID`() async throws {
        let events = [
            ("ADDED", Self.pod("p2", 101)), ("BOOKMARK", Self.pod("", 105)), ("DELETED", Self.pod("p1", 106)),
        ]
        let script: StubResponses = [
            Self.list: [.list("Pod", [Self.pod("p1", 90)])], Self.watch: [.stream(events.map(Self.event), ends: false)],
            "GET /api/v1/persistentvolumes": [.forbidden],
        ]
        let call = try await observe(3, script)
        #expect(try call.value == ["snapshot p1", "pod p2 of nobody", "gone p1 p1"])
        #expect(versions(call).first == "100")
        #expect(call.api.requests("WATCH /api/v1/persistentvolumes").isEmpty)
    }

    @Test func `an ended watch resumes from its last resourceVersion, including bookmarks`() async throws {
        let first = [Self.event("ADDED", Self.pod("p1", 101)), Self.event("BOOKMARK", Self.pod("", 180))]
        let last = [Self.event("MODIFIED", Self.pod("p1", 181))]
        let call = try await observe(3, [Self.watch: [.stream(first), .stream([]), .stream(last, ends: false)]])
        #expect(try call.value == ["snapshot ", "pod p1 of nobody", "pod p1 of nobody"])
        #expect(versions(call) == ["100", "180", "180"])
    }

    @Test func `after 410 Gone only that kind is listed again, and the missed changes are reported`() async throws {
        let before = StubResponse.list("Pod", [Self.pod("p1", 90), Self.pod("p9", 91)])
        let script: StubResponses = [
            Self.list: [before, .list("Pod", [Self.pod("p9", 800)], version: "900")],
            Self.watch: [try .recorded("watch-expired"), Self.added(Self.pod("p10", 901))],
        ]
        let call = try await observe(3, script)
        #expect(try call.value == ["snapshot p1 p9", "relisted gone p1 p1, pod p9 of nobody", "pod p10 of nobody"])
        #expect(versions(call).last == "900")
        #expect(call.api.requests(Self.list).count == 2 && call.api.requests(Self.replicaSets).count == 1)
    }

    @Test func `a snapshot that is 30 minutes old is listed again, even if the watches work`() async throws {
        let script: StubResponses = [
            Self.list: [.list("Pod"), .list("Pod", [Self.pod("new", 150)])], Self.watch: [.stream([])],
        ]
        #expect(try await observe(2, script, pause: .seconds(1800)).value == ["snapshot ", "snapshot new"])
    }

    @Test func `a raised quota is seen long before the next full list`() async throws {
        let lists = [4, 4, 9].map {
            StubResponse.list("ResourceQuota", [object("team", spec: #""hard":{"pods":"\#($0)"}"#)])
        }
        let call = try await observe(2, ["GET /api/v1/resourcequotas": lists, Self.watch: [.stream([])]])
        let raised = ClusterChange.quotas([PodResourceQuota(namespace: "a", name: "team", limits: ["pods": 9])])
        #expect(try call.value == ["snapshot ", "\(raised)"])
    }

    private static let watchFailures: [(String, [StubResponse], [String])] = [
        ("refused with 410", [.json(#"{"kind":"Status","code":410,"reason":"Gone"}"#, status: 410)], ["relisted "]),
        ("a broken line", [.stream([#"{"type":"ADDED","obj"#])], ["relisted "]),
        ("one failure is none", [.overloaded, added(pod("p1", 101))], ["pod p1 of nobody"]),
        (
            "away in spite of a new list", [.unavailable, .unavailable, .unavailable],
            ["relisted ", "interrupted", "snapshot "]
        ),
    ]

    @Test(arguments: watchFailures)
    func `a failed watch is restarted`(name: String, answers: [StubResponse], expected: [String]) async throws {
        #expect(
            try await observe(expected.count + 1, [Self.watch: answers + [.openWatch]]).value == ["snapshot "]
                + expected
        )
    }

    @Test func `a server that is down after 410 Gone causes one interruption`() async throws {
        let lists: [StubResponse] = [.list("Pod")] + Array(repeating: .unavailable, count: 24) + [.list("Pod")]
        let call = try await observe(3, [Self.list: lists, Self.watch: [.recorded("watch-expired"), .openWatch]])
        #expect(try call.value == ["snapshot ", "interrupted", "snapshot "])
    }

    @Test func `a permanent 401 ends the stream, and so does a failed first list`() async throws {
        let refused = try await observe(9, [Self.watch: [.badToken], Self.list: [.list("Pod"), .badToken]])
        #expect(refused.failure.hasPrefix("refused"))
        #expect(try await observe(1, [Self.list: [.unavailable]]).failure.contains("503 for"))
    }

    @Test func `a pod's workload is found through the listed ReplicaSets, or through its template hash`() async throws {
        let hashed = Self.pod("p2", 102, #""labels":{"pod-template-hash":"9"},"# + owner("ReplicaSet", "api-9"))
        let (listed, alone) = (owner("ReplicaSet", "odd"), owner("ReplicaSet", "alone"))
        let script: StubResponses = [
            Self.replicaSets: [.list("ReplicaSet", [object("odd", owner("Deployment", "web"))])],
            Self.watch: [Self.added(Self.pod("p1", 101, listed), hashed, Self.pod("p3", 103, alone))],
        ]
        let seen = try await observe(4, script).value.dropFirst()
        #expect(seen == ["pod p1 of Deployment a/web", "pod p2 of Deployment a/api", "pod p3 of ReplicaSet a/alone"])
    }
}
