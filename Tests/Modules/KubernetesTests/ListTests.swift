import ClusterModel
import Foundation
import NIOHTTP1
import Testing

@testable import Kubernetes

/// Tests reading a whole cluster from its API.
struct ListTests {
    private static let pods = "GET /api/v1/pods"

    private func read(_ script: StubResponses) async throws -> ClientCallResult<Cluster> {
        try await StubAPIServer.call(script) { try await $0.snapshot() }
    }

    private func read(pods answers: StubResponse...) async throws -> ClientCallResult<Cluster> {
        try await read([Self.pods: answers])
    }
    private func page(_ name: String, next: String = "") -> StubResponse { .list("Pod", [object(name)], next: next) }

    @Test func `pages are read to the last`() async throws {
        let call = try await read(pods: page("p1", next: "to/ken+1="), page("p2", next: "t2"), page("p3"))
        #expect(try call.value.pods.map(\.id.name) == ["p1", "p2", "p3"])
        #expect(try call.value.serverVersion == Version(major: 1, minor: 36, patch: 2))
        let queries = ["limit=500", "limit=500&continue=to%2Fken%2B1%3D", "limit=500&continue=t2"]
        #expect(call.api.requests(Self.pods).map(\.query) == queries)
    }

    @Test func `a list whose continue token expires is restarted, with at most three attempts`() async throws {
        let expired = try StubResponse.recorded("list-expired-continue-410")
        let once = try await read(pods: page("old", next: "t"), expired, page("new"))
        #expect(try once.value.pods.map(\.id.name) == ["new"])
        #expect(once.api.requests(Self.pods).map(\.query) == ["limit=500", "limit=500&continue=t", "limit=500"])
        let always = try await read(pods: expired)
        #expect(always.failure.contains("could not list all pods because the pagination (continue) token expired"))
        #expect(always.api.requests(Self.pods).count == 3)
    }

    @Test func `an overloaded server is retried after its Retry-After time`() async throws {
        let call = try await read(pods: .overloaded, .overloaded, page("p"))
        #expect(try call.value.pods.count == 1)
        #expect(call.waits == [.seconds(1), .seconds(1)])
    }

    @Test(arguments: [429, 502, 503, 504])
    func `retries against an unavailable server end within 30 seconds`(status: Int) async throws {
        let call = try await read(pods: .json("{}", status: status))
        #expect(call.failure.hasPrefix("unreachable") && call.failure.contains("\(status) for “list pods”"))
        let waited = call.waits.reduce(.zero, +)
        #expect(waited > .seconds(15) && waited <= .seconds(30))
    }

    @Test(arguments: ["nodes", "pods"]) func `a 403 error names the verb and the resource`(kind: String) async throws {
        let call = try await read(["GET /api/v1/\(kind)": [.forbidden]])
        #expect(call.failure.hasPrefix("refused: SERVER: 403, cannot list \(kind) (nodes is forbidden: "))
    }

    @Test func `an optional kind that cannot be listed is skipped with a note`() async throws {
        let cluster = try await read([
            "GET /api/v1/persistentvolumeclaims": [.json("404 page not found", status: 404)],
            "GET /api/v1/namespaces": [.forbidden],
            "GET /apis/coordination.k8s.io/v1/namespaces/kube-system/leases": [.forbidden],
        ]).value
        #expect(cluster.missingKinds == [.volumes, .namespaces])
        let refused: Set<SnapshotWarning> = [.notPermitted(kind: "namespaces"), .notPermitted(kind: "leases")]
        #expect(Set(cluster.notes) == refused.union([.notServed(kind: "persistentvolumeclaims")]))
    }

    @Test(arguments: [false, true])
    func `a forbidden list is noted, unless the server does not serve that API`(hasAutoscaler: Bool) async throws {
        let api = "GET /apis/autoscaling.k8s.io/v1"
        var script: StubResponses = [
            "GET /api/v1/services": [.forbidden], "\(api)/verticalpodautoscalers": [.forbidden],
        ]
        if hasAutoscaler { script[api] = [.json(#"{"resources":[{"name":"verticalpodautoscalers","verbs":[]}]}"#)] }
        let kinds = ["services"] + (hasAutoscaler ? ["verticalpodautoscalers"] : [])
        #expect(Set(try await read(script).value.notes) == Set(kinds.map { .notPermitted(kind: $0) }))
    }

    @Test func `empty lists leave nothing missing, and a server without devices is not asked for them`() async throws {
        let call = try await read([:])
        #expect(try call.value.missingKinds == [] && call.value.notes == [])
        let asked = call.api.requests.map(\.key).filter { $0.contains("/apis/resource.k8s.io") }
        #expect(asked == ["GET /apis/resource.k8s.io"])
    }

    @Test func `every kind is listed, and the version is that of the server at that moment`() async throws {
        let web = [object("web")]
        let cluster = try await read([
            "GET /version": [.recorded("version"), .version("v1.37.0")],
            Self.pods: [.list("Pod", [object("p", owner("ReplicaSet", "web-1"))])],
            "GET /api/v1/nodes": [.list("Node", [object("n")])],
            "GET /apis/apps/v1/replicasets": [.list("ReplicaSet", [object("web-1", owner("Deployment", "web"))])],
            "GET /apis/apps/v1/deployments": [.list("Deployment", web)],
            "GET /apis/apps/v1/statefulsets": [.list("StatefulSet", web)],
            "GET /apis/apps/v1/daemonsets": [.list("DaemonSet", web)],
            "GET /apis/batch/v1/jobs": [.list("Job", web)],
            "GET /api/v1/replicationcontrollers": [.list("ReplicationController", web)],
            "GET /apis/policy/v1/poddisruptionbudgets": [.list("PodDisruptionBudget", web)],
        ]).value
        let kinds = cluster.workloads.keys.map(\.kind).sorted()
        #expect(kinds == ["DaemonSet", "Deployment", "Job", "ReplicationController", "StatefulSet"])
        #expect(cluster.pods.first?.workload == WorkloadID(kind: "Deployment", namespace: "a", name: "web"))
        #expect(cluster.nodes.map(\.name) == ["n"] && cluster.budgets.map(\.id.name) == ["web"])
        #expect(cluster.serverVersion == Version(major: 1, minor: 37, patch: 0))
    }

    /// A PodList with one pod, compressed.
    private static let packed =
        "H4sIAAAAAAACA1XMoQ6AMAwE0H85PYPdNyBQGIJotoqFbCNrUUv/nSJxd5eXm7hKy4jYel6LKAIqK2VSQpwYLP0ZiXceUnpzt8ACinIVxGP+cKPKclNiZ+RHX/foy8UZZqe93ugJpW4AAAA="

    @Test(arguments: [(packed, "packed", [["gzip"]]), ("H4sIAAAA/////w==", "plain", [["gzip"], []])])
    func `lists are requested with gzip, and again without it if decompression fails`(
        base64: String,
        name: String,
        asked: [[String]]
    ) async throws {
        var answer = StubResponse(body: "", bytes: Array(try #require(Data(base64Encoded: base64))))
        answer.headers.append(("Content-Encoding", "gzip"))
        let call = try await read(pods: answer, page("plain"))
        #expect(try call.value.pods.map(\.id.name) == [name])
        #expect(call.api.requests(Self.pods).map { $0.headers["Accept-Encoding"] } == asked)
        #expect(call.api.requests("GET /version").allSatisfy { $0.headers["Accept-Encoding"].isEmpty })
    }
}
