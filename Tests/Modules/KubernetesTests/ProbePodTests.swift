import BackendAPI
import ClusterModel
import Testing

@testable import Kubernetes

struct ProbePodTests {
    private static let pods = "/api/v1/namespaces/evenkeel-probe/pods"
    private static let pod = PodID(namespace: "evenkeel-probe", name: "evenkeel-probe-n1")
    private static let created = StubResponse.json("{}", status: 201)

    private func create(
        _ script: StubResponses,
        sandboxImage: String? = nil
    ) async throws -> (ProbePodCreationResult, [StubAPIServer.ReceivedRequest]) {
        try await StubAPIServer.withClient(script) { client, api in
            let outcome = try await client.createProbePod(on: "n1", sandboxImage: sandboxImage)
            return (outcome, api.requests.filter { $0.method != "GET" })
        }
    }

    @Test func `the pod is bound to the node, and uses the pause image that the node has`() async throws {
        let images = #"[{"names":["site/pauser:1"]},{"names":["site/k8s/pause:3.9"]}]"#
        let node = StubResponse.json(#"{"status":{"images":\#(images)}}"#)
        let (outcome, writes) = try await create(["GET /api/v1/nodes/n1": [node], "POST \(Self.pods)": [Self.created]])
        #expect(outcome == .created(Self.pod))
        let body = try #require(writes.first?.body)
        #expect(body.contains(#""image":"site/k8s/pause:3.9""#))
        #expect(try readPod(body).node == "n1")
    }

    @Test func `the runtime's own sandbox image comes before the one that the node lists`() async throws {
        let node = StubResponse.json(#"{"status":{"images":[{"names":["old/pause:3.9"]}]}}"#)
        let script: StubResponses = ["GET /api/v1/nodes/n1": [node], "POST \(Self.pods)": [Self.created]]
        let (_, writes) = try await create(script, sandboxImage: "site/sandbox:1")
        #expect(writes.first?.body.contains(#""image":"site/sandbox:1""#) == true)
    }

    @Test func `a node that lists no pause image gets that of another watched node`() async throws {
        let other = #"{"metadata":{"name":"n2"},"status":{"images":[{"names":["site/pause:3.9"]}]}}"#
        let node = try scan(other) { try WatchedNodesAndProbePods.WatchedNode(json: &$0) }
        let script: StubResponses = [
            "GET /api/v1/nodes/n1": [.json(#"{"metadata":{"name":"n1"}}"#)], "POST \(Self.pods)": [Self.created],
        ]
        let body: String? = try await StubAPIServer.withClient(script) { client, api in
            try await client.watched.duringWatch {
                client.watched.record(node)
                _ = try await client.createProbePod(on: "n1", sandboxImage: nil)
            }
            return api.requests.last?.body
        }
        #expect(body?.contains(#""image":"site/pause:3.9""#) == true)
    }

    @Test func `the pod has limits, and requests something only if the cluster refuses zero`() async throws {
        let minimum = StubResponse.failure(403, "minimum cpu usage per Container is 50m")
        let (outcome, writes) = try await create(["POST \(Self.pods)": [minimum, Self.created]])
        #expect(outcome == .created(Self.pod))
        try #require(writes.count == 2)
        let zero = #""resources":{"requests":{"cpu":"0","memory":"0"},"limits":{"cpu":"250m","memory":"64Mi"}}"#
        let equal = #"{"requests":{"cpu":"100m","memory":"64Mi"},"limits":{"cpu":"100m","memory":"64Mi"}}"#
        #expect(writes[0].body.contains(zero))
        #expect(writes[1].body.contains(equal))
        #expect(try readPod(writes[0].body).securityViolation == nil)
    }

    private static let dryRuns: [(Int, String, ComparisonGap?, Int)] = [
        (201, "created", nil, 1), (409, "exists", nil, 1),
        (403, #"pods is forbidden: User "e" cannot create resource "pods""#, .noRightToCreateProbePod, 1),
        (400, "a policy denied the request", .probePodRefused(reason: "a policy denied the request"), 2),
    ]

    @Test func `a dry run tells whether the pod would be admitted, and changes nothing`() async throws {
        for (code, message, expected, count) in Self.dryRuns {
            let script: StubResponses = ["POST \(Self.pods)": [.failure(code, message)]]
            try await StubAPIServer.withClient(script) { client, api in
                let gap = try await client.comparisonGap(on: "n1", in: Cluster(nodes: []))
                #expect(gap == expected)
                let queries = api.requests.filter { $0.method != "GET" && !$0.path.hasSuffix("/portforward") }.map(
                    \.query
                )
                #expect(queries == Array(repeating: "dryRun=All", count: count))
            }
        }
    }

    @Test(arguments: [("GET", "log"), ("POST", "portforward")])
    func `a dry run tells whether the user may ask the kubelet about the pod`(method: String, part: String) async throws
    {
        let refusal = StubResponse.failure(403, #"pods "p" is forbidden: User "e" cannot get resource "pods/\#(part)""#)
        let script: StubResponses = [
            "POST \(Self.pods)": [Self.created], "\(method) \(Self.pods)/\(Self.pod.name)/\(part)": [refusal],
        ]
        try await StubAPIServer.withClient(script) { client, _ in
            let gap = try await client.comparisonGap(on: "n1", in: Cluster(nodes: []))
            #expect(gap == .noRightToAskKubelet)
        }
    }

    @Test func `without its own namespace the pod goes to kube-system`() async throws {
        let (outcome, _) = try await create(["POST /api/v1/namespaces/kube-system/pods": [Self.created]])
        #expect(outcome == .created(PodID(namespace: "kube-system", name: Self.pod.name)))
    }

    @Test func `a pod that an earlier process left behind is replaced`() async throws {
        let (outcome, writes) = try await create(["POST \(Self.pods)": [.failure(409, "exists"), Self.created]])
        #expect(outcome == .created(Self.pod))
        #expect(writes.map(\.method) == ["POST", "DELETE", "POST"])
    }

    @Test(arguments: [
        (403, #"pods is forbidden: User "e" cannot create resource "pods""#, "Evenkeel is not allowed to create it"),
        (403, "exceeded quota: none", "exceeded quota"), (400, "admission webhook denied the request", "denied"),
        (500, "failed calling webhook", "failed calling webhook"),
    ])
    func `a rejected probe pod is not an error of the run`(code: Int, message: String, clue: String) async throws {
        let (outcome, _) = try await create(["POST \(Self.pods)": [.failure(code, message)]])
        guard case .refused(let reason) = outcome else { throw ClusterAPIError.unexpected("\(outcome)") }
        #expect(reason.contains(clue))
    }

    private static func waiting(_ reason: String) -> String {
        #""containerStatuses":[{"state":{"waiting":{"reason":"\#(reason)","message":"m"}}}]"#
    }

    @Test(arguments: [
        (#""phase":"Running","podIP":"10.0.0.1""#, ProbePodStatus.started),
        (#""phase":"Pending","podIP":"10.0.0.1",\#(waiting("ErrImageNeverPull"))"#, .started),
        (#""podIP":"10.0.0.1",\#(waiting("CreateContainerError"))"#, .failing(reason: "CreateContainerError: m")),
        (#""phase":"Failed","reason":"OutOfpods","message":"full""#, .removed(reason: "OutOfpods: full")),
        (
            waiting("ContainerCreating"),
            .waiting(reason: "the probe pod has no network; check the CNI plugin and the container runtime")
        ),
        (
            #""phase":"Pending""#,
            .waiting(reason: "the kubelet has not picked up the probe pod; check the kubelet and the container runtime")
        ),
    ])
    func `the probe pod's status shows whether the node can start pods`(status: String, expected: ProbePodStatus) throws
    {
        #expect(try scan(#"{"status":{\#(status)}}"#) { try ParsedProbePod(json: &$0) }.status == expected)
    }

    @Test func `the kubelet's event explains a pod without network`() async throws {
        let event = #"{"reason":"FailedCreatePodSandBox","message":"failed to find plugin bridge"}"#
        let script: StubResponses = [
            "GET \(Self.pods)/\(Self.pod.name)": [.json(#"{"metadata":{"uid":"u1"},"status":{"phase":"Pending"}}"#)],
            "GET /api/v1/namespaces/evenkeel-probe/events": [.list("Event", [event])],
        ]
        let status = try await StubAPIServer.withClient(script) { client, _ in
            try await client.status(ofProbePod: Self.pod, explain: true)
        }
        #expect(status == .failing(reason: "failed to find plugin bridge"))
    }

    @Test func `lists and watches leave the probe pod out, but no other pod with its label`() throws {
        let probe = ProbePodManifest.manifests(on: "n1", image: "pause")[0]
        let other = probe.replacing("evenkeel-probe-n1", with: "other")
        #expect(
            try KubernetesObjectCollector(reading: [("Pod", probe), ("Pod", other)]).pods.map(\.id.name) == ["other"]
        )
        #expect(try WatchEventMapper(KubernetesObjectCollector()).receive("Pod", probe).isEmpty)
    }

    @Test func `a pod is tried on the TCP ports of its Services, also if they have names`() async throws {
        let ports = #"[{"targetPort":"http"},{"targetPort":9090},{"targetPort":53,"protocol":"UDP"}]"#
        let service = #"{"metadata":{"namespace":"shop"},"spec":{"selector":{"app":"web"},"ports":\#(ports)}}"#
        let pod = """
            {"metadata":{"namespace":"shop","labels":{"app":"web"}},"status":{"podIP":"10.0.0.1"},"spec":{"containers":[
            {"ports":[{"name":"http","containerPort":8080}],"readinessProbe":{"httpGet":{"port":"http"}}}]}}
            """
        let script: StubResponses = ["GET /api/v1/services": [.list("Service", [service])]]
        let targets = try await StubAPIServer.withClient(script) { client, _ in try await client.serviceTargets() }
        let address = try scan(pod) { try PodAddress(json: &$0) }
        #expect(targets.ports(of: try readPod(pod), at: address) == [8080, 9090])
        #expect(address.readinessPorts.map(address.port) == [8080])
    }

    @Test func `a Pending pod with an address is known to have its network`() throws {
        #expect(try readPod(#"{"status":{"podIP":"10.0.0.1","phase":"Pending"}}"#).isPendingWithAddress)
        #expect(try !readPod(#"{"status":{"phase":"Pending"}}"#).isPendingWithAddress)
    }
}
