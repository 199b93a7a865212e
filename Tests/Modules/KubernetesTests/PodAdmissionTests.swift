import ClusterModel
import NIOHTTP1
import Testing

@testable import Kubernetes

struct PodAdmissionTests {
    private static let web = WorkloadID(kind: "Deployment", namespace: "shop", name: "web")
    private static let create = "POST /api/v1/namespaces/shop/pods"
    private static let deployment = #"{"metadata":{"name":"web","namespace":"shop"},"spec":{"template":{"spec":{}}}}"#

    @Test(arguments: [(true, true), (true, false), (false, true)])
    func `a pod that a policy denies is tried again as its controller, if the user may impersonate that`(
        mayImpersonate: Bool,
        admitsController: Bool
    ) async throws {
        let denial = StubResponse.json(#"{"kind":"Status","code":422,"message":"policy denied request"}"#, status: 422)
        let script: StubResponses = [
            "GET /apis/apps/v1/namespaces/shop/deployments": [.json(#"{"items":[\#(Self.deployment)]}"#)],
            "POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews": [
                .json(#"{"status":{"allowed":\#(mayImpersonate)}}"#, status: 201)
            ],
            Self.create: [denial, admitsController ? .json("{}", status: 201) : denial],
        ]
        try await StubAPIServer.withClient(script) { client, api in
            let answer = try await client.dryRunNextPods(of: [Self.web: PodID(namespace: "shop", name: "web-1")])
            #expect(answer.hasAnswer(for: Self.web) && answer.admitted.isEmpty == !(mayImpersonate && admitsController))
            let users = api.requests(Self.create).flatMap { $0.headers["Impersonate-User"] }
            #expect(users == (mayImpersonate ? ["system:serviceaccount:kube-system:replicaset-controller"] : []))
        }
    }
}
