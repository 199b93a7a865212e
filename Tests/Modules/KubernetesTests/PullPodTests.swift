import BackendAPI
import ClusterModel
import Testing

@testable import Kubernetes

struct PullPodTests {
    private static func request(secrets: [String] = []) -> ImagePullRequest {
        var pod = Pod(id: PodID(namespace: "shop", name: "db"))
        pod.images = [
            ContainerImage("db:1"), ContainerImage("db:1"), ContainerImage("tools", pullPolicy: .always),
            ContainerImage("local:1", pullPolicy: .never),
        ]
        pod.pullSecrets = secrets
        return ImagePullRequest(for: pod, on: "n1")
    }

    @Test(arguments: [([String](), "evenkeel-probe"), (["login"], "shop")])
    func `a pull pod has the images and secrets, and lives where the secrets are`(
        secrets: [String],
        namespace: String
    ) async throws {
        let script: StubResponses = ["POST /api/v1/namespaces/\(namespace)/pods": [.json("{}", status: 201)]]
        let (outcome, body) = try await StubAPIServer.withClient(script) { client, api in
            (try await client.createPullPod(for: Self.request(secrets: secrets)), api.requests.last?.body)
        }
        #expect(outcome == .created(PodID(namespace: namespace, name: "evenkeel-pull-n1")))
        let pod = try readPod(try #require(body))
        #expect(pod.images == [ContainerImage("db:1"), ContainerImage("tools", pullPolicy: .always)])
        #expect(pod.pullSecrets == secrets && pod.isProbePod && pod.securityViolation == nil)
        #expect(body?.contains(#""requests":{"cpu":"0","memory":"0"},"limits":{"cpu":"250m","memory":"64Mi"}"#) == true)
    }

    private static func pending(_ states: String...) -> String {
        let statuses = states.enumerated().map { #"{"name":"image-\#($0 + 1)","state":\#($1)}"# }
        return #""phase":"Pending","containerStatuses":[\#(statuses.joined(separator: ","))]"#
    }

    private static let startError = #"{"terminated":{"exitCode":128,"reason":"StartError"}}"#

    @Test(arguments: [
        (pending(#"{"waiting":{"reason":"ContainerCreating"}}"#), PullPodStatus.pulling),
        (#""phase":"Failed","containerStatuses":[{"state":\#(startError)}]"#, .pulled),
        (pending(#"{"waiting":{"reason":"CreateContainerError"}}"#), .pulled),
        (
            pending(startError, #"{"waiting":{"reason":"ErrImagePull","message":"gone"}}"#),
            .failed(PodStartProblem(code: "ErrImagePull", message: "gone", image: "b"))
        ),
        (#""phase":"Failed","reason":"OutOfpods""#, .removed),
    ])
    func `a pull pod's status shows whether the node got the images`(status: String, expected: PullPodStatus) throws {
        let spec = #"{"containers":[{"name":"image-1","image":"a"},{"name":"image-2","image":"b"}]}"#
        #expect(try readPod(#"{"spec":\#(spec),"status":{\#(status)}}"#).pullStatus == expected)
    }

    @Test func `the text of a failed pull does not repeat the image`() {
        let message =
            #"Back-off pulling image "db:1": ErrImagePull: rpc error: code = NotFound desc = failed to pull and "#
            + #"unpack image "docker.io/library/db:1": docker.io/library/db:1: not found"#
        let problem = PodStartProblem(code: "ImagePullBackOff", message: message, image: "db:1")
        #expect(problem.text == "ImagePullBackOff: not found")
    }

    @Test(arguments: [
        ("nginx", "docker.io/library/nginx:latest"), ("bitnami/redis:7", "docker.io/bitnami/redis:7"),
        ("docker.io/nginx:1", "docker.io/library/nginx:1"), ("localhost:5000/a", "localhost:5000/a:latest"),
        ("quay.io/a/b:1@sha256:5", "quay.io/a/b@sha256:5"),
    ])
    func `an image is found under the name that a runtime lists`(name: String, listed: String) {
        #expect(ContainerImage(name).fullName == listed)
    }

    @Test func `a pull pod whose amounts are refused is made without them`() async throws {
        let refusal = #"{"kind":"Status","code":403,"message":"minimum memory usage per Container is 64Mi"}"#
        let script: StubResponses = [
            "POST /api/v1/namespaces/shop/pods": [.json(refusal, status: 403), .json("{}", status: 201)]
        ]
        let (outcome, body) = try await StubAPIServer.withClient(script) { client, api in
            (try await client.createPullPod(for: Self.request(secrets: ["login"])), api.requests.last?.body)
        }
        #expect(outcome == .created(PodID(namespace: "shop", name: "evenkeel-pull-n1")))
        #expect(body?.contains(#""resources":{}"#) == true)
    }
}
