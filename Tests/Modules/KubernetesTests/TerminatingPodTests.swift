import ClusterModel
import Testing

@testable import Kubernetes

struct TerminatingPodTests {
    private static let causes: [(Int, [String], Bool, String)] = [
        (-5, [], false, "is terminating; its grace period ends at"),
        (12, ["example.com/hold"], true, "finalizer example.com/hold"),
        (12, [], false, "kubelet is not reporting"), (12, [], true, "12 s past its grace"),
    ]

    @Test(arguments: causes)
    func `a terminating pod is reported with the cause of its delay`(
        late: Int,
        finalizers: [String],
        isReachable: Bool,
        clue: String
    ) {
        let (pod, end) = (PodID(namespace: "shop", name: "web-1"), Instant(milliseconds: 1_795_600_000_000))
        let termination = TerminatingPod(pod: pod, uid: "u", deadline: end, finalizers: finalizers)
        let cause = termination.cause(at: end + .seconds(late), isReachable: isReachable)
        #expect(cause.hasPrefix("shop/web-1") && cause.contains(clue), "\(cause)")
    }

    @Test func `only terminating pods are listed`() async throws {
        let ending = object(
            "web-2",
            #""uid":"b","deletionTimestamp":"2026-11-25T10:00:00Z","finalizers":["a/b","c/d"]"#
        )
        let script: StubResponses = ["GET /api/v1/pods": [.list("Pod", [ending, object("web-1", #""uid":"a""#)])]]
        let call = try await StubAPIServer.call(script) { try await $0.terminatingPods(on: "n1") }
        let found = try call.value
        #expect(found.map(\.pod.name) == ["web-2"] && found.first?.finalizers == ["a/b", "c/d"])
        #expect(found.first?.deadline == Instant(text: "2026-11-25T10:00:00Z"))
        #expect(call.api.requests("GET /api/v1/pods").last?.query == "fieldSelector=spec.nodeName%3Dn1")
    }
}
