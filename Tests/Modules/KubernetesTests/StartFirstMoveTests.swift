import BackendAPI
import ClusterModel
import Testing

@testable import Kubernetes

/// Tests the requests of a start-first move.
struct StartFirstMoveTests {
    private static let id = PodID(namespace: "a", name: "solo-5d4f-x")
    private static let pod = "/api/v1/namespaces/a/pods/solo-5d4f-x"
    private static let (patch, delete, eviction) = ("PATCH \(pod)", "DELETE \(pod)", "POST \(pod)/eviction")
    private static let pods = "GET /api/v1/namespaces/a/pods"
    private static let sets = "GET /apis/apps/v1/namespaces/a/replicasets"
    private static let policies = "GET /apis/networking.k8s.io/v1/namespaces/a/networkpolicies"
    private static let reviews = "POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
    private static let forbidden = StubResponse.json(#"{"kind":"Status","code":403}"#, status: 403)

    private static let attached = #""labels":{"pod-template-hash":"5d4f"},"# + owner("ReplicaSet", "solo-5d4f")
    private static let detached =
        #""labels":{"app":"solo","team":"x"},"annotations":{"evenkeel.io/detached-from":"solo-5d4f"}"#
    private static let replaced =
        #""annotations":{"evenkeel.io/detached-from":"solo-5d4f","evenkeel.io/replaced":"true"}"#

    private static func oldPod(_ metadata: String, container: String = "") -> [StubResponse] {
        [.json(object("solo-5d4f-x", #""uid":"u1""#, metadata, spec: #""containers":[{\#(container)}]"#))]
    }

    private static func replacement(isReady: Bool) -> StubResponse {
        let head = #"{"name":"solo-5d4f-y","uid":"u2",\#(owner("ReplicaSet", "solo-5d4f"))}"#
        let status = #"{"phase":"Running","conditions":[{"type":"Ready","status":"\#(isReady ? "True" : "False")"}]}"#
        return .json(#"{"items":[{"metadata":\#(head),"status":\#(status)}]}"#)
    }

    private static func replicaSet(_ spec: String = #""replicas":1"#, status: String = "") -> StubResponse {
        .json(#"{"items":[{"metadata":{"name":"solo-5d4f","uid":"r1"},"spec":{\#(spec)},"status":{\#(status)}}]}"#)
    }

    private func complete(_ changes: StubResponses = [:]) async throws -> ClientCallResult<StartFirstShortcoming?> {
        let script: StubResponses = [
            "GET \(Self.pod)": Self.oldPod(Self.detached), Self.sets: [Self.replicaSet()],
            Self.pods: [Self.replacement(isReady: true)], Self.policies: [.json(#"{"items":[]}"#)],
            "GET /api/v1/namespaces/a/services": [
                .json(#"{"items":[{"spec":{"selector":{"app":"solo"}}},{"spec":{"selector":{"team":"y"}}}]}"#)
            ],
            Self.patch: [.json("{}")], Self.delete: [.json("{}")], Self.eviction: [.json("{}", status: 201)],
        ]
        return try await StubAPIServer.call(script.merging(changes) { $1 }) {
            try await $0.completeMove(of: Self.id, uid: "u1")
        }
    }

    private func writes<Value>(_ call: ClientCallResult<Value>) -> [StubAPIServer.ReceivedRequest] {
        call.api.requests.filter { $0.method != "GET" }
    }

    /// - Parameter dryRun: the response to a dry run of the eviction. Nil to ask no webhooks.
    private func begin(
        _ metadata: String,
        dryRun: StubResponse? = nil
    ) async throws -> ClientCallResult<EvictionOutcome?> {
        var script: StubResponses = ["GET \(Self.pod)": Self.oldPod(metadata), Self.patch: [.json("{}")]]
        script[Self.eviction] = dryRun.map { [$0] }
        return try await StubAPIServer.call(script) {
            try await $0.beginMove(of: Self.id, uid: "u1", askingWebhooks: dryRun != nil)
        }
    }

    @Test func `the pod leaves its ReplicaSet once, and keeps an owner so that nothing prunes it`() async throws {
        let first = try await begin(Self.attached)
        try #require(try first.value == .admitted && writes(first).map(\.key) == [Self.patch])
        #expect(writes(first)[0].body.contains(#""labels":{"pod-template-hash":null}"#))
        #expect(writes(first)[0].body.contains(#""name":"solo-5d4f","uid":"","controller":false"#))
        let second = try await begin(Self.detached)
        #expect(try second.value == .admitted && writes(second).isEmpty)
    }

    @Test func `no move begins while the API server is too busy to ask the webhooks`() async throws {
        let call = try await begin(Self.attached, dryRun: .json(#"{"kind":"Status","code":429}"#, status: 429))
        #expect(try call.value == .overloaded(retryAfter: .seconds(1)))
        #expect(writes(call).map(\.key) == [Self.eviction])
    }

    @Test(arguments: [owner("StatefulSet", "solo"), owner("ReplicaSet", "solo-5d4f")])
    func `a pod without a Deployment's ReplicaSet and hash is left to the eviction`(metadata: String) async throws {
        let call = try await begin(metadata)
        #expect(try call.value == nil && writes(call).isEmpty)
    }

    @Test func `the old pod leaves its Service when the replacement is available, and is deleted five seconds later`()
        async throws
    {
        let call = try await complete([
            Self.pods: [false, true].map(Self.replacement), Self.sets: [Self.replicaSet(#""minReadySeconds":2"#)],
        ])
        #expect(try call.value == nil)
        try #require(writes(call).map(\.key) == [Self.patch, Self.delete])
        #expect(writes(call)[0].body.contains(#""labels":{"app":null}"#))
        #expect(call.waits.suffix(4) == [.seconds(1), .seconds(1), .seconds(1), .seconds(5)])
    }

    @Test func `a rollout that scales the ReplicaSet to zero ends the wait`() async throws {
        let call = try await complete([
            Self.pods: [Self.replacement(isReady: false)],
            Self.sets: [Self.replicaSet(), Self.replicaSet(#""replicas":0"#)],
        ])
        #expect(writes(call).map(\.key) == [Self.patch, Self.delete])
    }

    @Test func `after a crash, a pod that has left its Service is deleted`() async throws {
        #expect(writes(try await complete(["GET \(Self.pod)": Self.oldPod(Self.replaced)])).map(\.key) == [Self.delete])
    }

    @Test func `the old pod is evicted if a webhook denies its deletion`() async throws {
        let denial = #"{"kind":"Status","code":400,"message":"admission webhook \"w\" denied the request: no"}"#
        let call = try await complete([Self.delete: [.json(denial, status: 400)]])
        #expect(try call.value == nil)
        #expect(writes(call).map(\.key) == [Self.patch, Self.delete, Self.eviction])
    }

    @Test func `a move that fails returns the pod to its ReplicaSet`() async throws {
        let call = try await complete([Self.pods: [Self.forbidden]])
        try #require(!call.failure.isEmpty && writes(call).map(\.key) == [Self.patch])
        #expect(writes(call)[0].body.contains(#""labels":{"pod-template-hash":"5d4f"}"#))
        #expect(writes(call)[0].body.contains(#""uid":"r1","controller":true"#))
    }

    @Test func `a pod is evicted, within its PDB, if a quota has no room for a second one`() async throws {
        let failure = #""conditions":[{"type":"ReplicaFailure","status":"True","message":"exceeded quota: q"}]"#
        let call = try await complete([Self.sets: [Self.replicaSet(status: failure)]])
        #expect(try call.value == .evicted(reason: "exceeded quota: q"))
        #expect(writes(call).map(\.key) == [Self.patch, Self.eviction])
    }

    @Test func `the pod keeps its labels with a preStop hook, or if a NetworkPolicy might need them`() async throws {
        let hook = #""lifecycle":{"preStop":{"sleep":{"seconds":5}}}"#
        let hooked = try await complete(["GET \(Self.pod)": Self.oldPod(Self.detached, container: hook)])
        #expect(try hooked.value == nil)
        let isolated = try await complete([Self.policies: [.json(#"{"items":[{}]}"#)]])
        #expect(
            try isolated.value
                == .stoppedInService(
                    reason: "that could change which of the namespace's NetworkPolicies apply to the pod"
                )
        )
        let refused = try await complete([Self.policies: [Self.forbidden]])
        #expect(try refused.value != nil)
        for call in [hooked, isolated, refused] { #expect(writes(call).map(\.key) == [Self.delete]) }
    }

    @Test(arguments: [([true, true], true), ([false, true, true], true), ([false, true, false], false)])
    func `a move needs the permission to patch and delete pods, in the cluster or in the namespace`(
        answers: [Bool],
        isAllowed: Bool
    ) async throws {
        let script: StubResponses = [
            Self.reviews: answers.map { .json(#"{"status":{"allowed":\#($0)}}"#, status: 201) }
        ]
        let call = try await StubAPIServer.call(script) {
            [await $0.mayMovePods(in: "a"), await $0.mayMovePods(in: "a")]
        }
        #expect(try call.value == [isAllowed, isAllowed])
        #expect(call.api.requests(Self.reviews).count == answers.count)
    }
}
