import BackendAPI
import ClusterModel
import NIOHTTP1
import Testing

@testable import Kubernetes

struct EvictionTests {
    private static let read = "GET /api/v1/namespaces/a/pods/web-1"
    private static let post = "POST /api/v1/namespaces/a/pods/web-1/eviction"
    private static let admitted = StubResponse.json("{}", status: 201)

    private func evict(
        _ answers: StubResponse...,
        more: StubResponses = [:]
    ) async throws -> ClientCallResult<EvictionOutcome> {
        try await StubAPIServer.call(more.merging([Self.post: answers]) { $1 }) {
            try await $0.evict(pod: PodID(namespace: "a", name: "web-1"), uid: "u\"1")
        }
    }

    @Test(arguments: [
        ("v1.21.14", "policy/v1", "policy/v1beta1"), ("v1.22.0", "policy/v1", "policy/v1"),
        ("v1.36.2", "policy/v1", "policy/v1"), ("v1.36.2", "policy/v1beta1", "policy/v1beta1"),
    ])
    func `an eviction uses the server's API version and the pod's UID, and sets no grace period`(
        release: String,
        has: String,
        gets: String
    ) async throws {
        let group = StubResponse.json(#"{"kind":"APIGroup","versions":[{"groupVersion":"\#(has)"}]}"#)
        let server: StubResponses = ["GET /version": [.version(release)], "GET /apis/policy": [group]]
        let call = try await evict(Self.admitted, more: server)
        #expect(try call.value == .admitted)
        let request = try #require(call.api.requests(Self.post).first)
        let head = #"{"apiVersion":"\#(gets)","kind":"Eviction","metadata":{"name":"web-1","namespace":"a"},"#
        #expect(request.body == head + #""deleteOptions":{"preconditions":{"uid":"u\"1"}}}"#)
        #expect(request.headers["Authorization"] == ["Bearer secret"] && request.headers["User-Agent"] == ["test"])
    }

    private static func spent(_ text: String) -> EvictionOutcome {
        .blockedByBudget(message: "The disruption budget " + text)
    }
    private static let twice =
        "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support."
    private static let meanings: [(String, EvictionOutcome)] = [
        ("01-ok-201", .admitted), ("08-evict-terminating-pod", .admitted), ("02-pod-gone-404", .gone),
        ("03-pdb-minAvailable-1-of-1-429", spent("license-server needs 1 healthy pods and has 1 currently")),
        ("04-pdb-maxUnavailable-0-429", spent("tokenizer needs 8 healthy pods and has 8 currently")),
        ("05-pdb-100-percent-429", spent("imageproxy needs 10 healthy pods and has 10 currently")),
        ("07-budget-spent", spent("kafka needs 4 healthy pods and has 4 currently")),
        ("21-unhealthy-IfHealthyBudget-429", spent("fraud needs 1 healthy pods and has 0 currently")),
        ("31-controller-stopped", spent("api does not allow evicting pods currently")),
        ("30-pdb-brand-new-no-status", .budgetNotProcessed(retryAfter: .seconds(10))),
        ("26-budget-on-jobs", .budgetNotProcessed(retryAfter: .seconds(10))),
        ("overloaded-text", .overloaded(retryAfter: .seconds(1))), ("06-two-pdbs-500", .impossible(message: twice)),
        ("32-terminating-namespace", .namespaceTerminating),
    ]

    @Test(arguments: meanings)
    func `each recorded response maps to its outcome`(name: String, outcome: EvictionOutcome) async throws {
        #expect(try await evict(.recorded("eviction-\(name)")).value == outcome)
    }

    /// The server sends this message when more than 2,000 evictions wait for the PDB controller.
    @Test func `a 403 for too many disrupted pods means a spent PDB, not a missing permission`() async throws {
        let message = "poddisruptionbudget.policy \"api\" is forbidden: DisruptedPods map too big"
        let answer = """
            {"kind":"Status","reason":"Forbidden","message":\(quoted(message)),"code":403,
            "details":{"name":"api","group":"policy","kind":"poddisruptionbudget"}}
            """
        #expect(try await evict(.json(answer, status: 403)).value == .blockedByBudget(message: message))
    }

    @Test func `a 429 that names no PDB means that the server is overloaded`() async throws {
        let busy = #"{"kind":"Status","reason":"TooManyRequests","details":{"retryAfterSeconds":3},"code":429}"#
        #expect(try await evict(.json(busy, status: 429)).value == .overloaded(retryAfter: .seconds(3)))
    }

    @Test func `a conflict means that the pod is gone only if no pod with its UID exists`() async throws {
        let conflict = try StubResponse.recorded("eviction-09-uid-mismatch-409")
        let same: StubResponses = [Self.read: [.json(object("web-1", #""uid":"u\"1""#))]]
        #expect(try await evict(conflict, more: [Self.read: [.json(object("web-1", #""uid":"u2""#))]]).value == .gone)
        #expect(try await evict(conflict).value == .gone)
        #expect(try await evict(conflict, Self.admitted, more: same).value == .admitted)
        #expect(try await evict(conflict, more: same).failure != "")
    }

    /// A webhook chooses its own code, and an admission policy returns 422. If a webhook is down, the server returns
    /// 500.
    @Test(arguments: [
        (400, "admission webhook \"db.example\" denied the request: switching over"),
        (403, "admission webhook \"db.example\" denied the request: switching over"),
        (404, "admission webhook \"db.example\" denied the request: switching over"),
        (409, "admission webhook \"db.example\" denied the request without explanation"),
        (422, "pods \"web-1\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no"),
        (429, "admission webhook \"virt.example\" denied the request: Eviction triggered evacuation of VMI"),
        (500, "admission webhook \"db.example\" denied the request: switching over"),
        (500, "Internal error occurred: failed calling webhook \"db.example\": connection refused"),
    ])
    func `a webhook's denial is reported with its message, whatever its status code`(
        code: Int,
        message: String
    ) async throws {
        #expect(try await evict(.failure(code, message)).value == .denied(message: message))
    }

    @Test func `a timeout is retried, but an invalid response is not`() async throws {
        #expect(try await evict(.timeout, .timeout, .recorded("eviction-02-pod-gone-404")).value == .gone)
        let senseless = try await evict(.recorded("eviction-15-empty-body"))
        #expect(senseless.failure.hasPrefix("unexpected") && senseless.api.requests(Self.post).count == 1)
    }

    @Test(arguments: [
        (
            "auth-bad-token-401",
            "the kubeconfig's credentials were rejected (401 Unauthorized); update the kubeconfig with a new token or client certificate"
        ),
        (
            "auth-forbidden-eviction-403",
            "403, cannot create pods/eviction in namespace a (pods \"web-7cbc98884f-25wtd\" is forbidden: User \"viewer\" "
                + "cannot create resource \"pods/eviction\" in API group \"\" in the namespace \"shop\"): bind a role that grants this permission"
        ),
    ])
    func `a 401 or 403 gives a one-line error with the fix`(name: String, line: String) async throws {
        let call = try await evict(.recorded(name))
        #expect(call.failure == "refused: SERVER: \(line)")
        // The server accepted this user a moment ago, so a 401 is retried for a minute.
        #expect((call.api.requests(Self.post).count == 1) == name.contains("403"))
    }

    @Test(arguments: [["b"], ["b", "c"]])
    func `an internal error is retried, unless the pod has two PDBs`(names: [String]) async throws {
        let budgets = names.map { object($0, spec: #""maxUnavailable":1,"selector":{"matchLabels":{"app":"x"}}"#) }
        let more: StubResponses = [
            Self.read: [.json(object("web-1", #""uid":"u\"1","labels":{"app":"x"}"#))],
            "GET /apis/policy/v1/namespaces/a/poddisruptionbudgets": [.list("PodDisruptionBudget", budgets)],
        ]
        let outcome = try await evict(.failure(500, "rpc error: code = Unavailable"), Self.admitted, more: more).value
        #expect("\(outcome)".hasPrefix(names.count == 1 ? "admitted" : "impossible"))
    }
}
