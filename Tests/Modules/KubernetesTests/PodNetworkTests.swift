import BackendAPI
import ClusterModel
import Testing

@testable import Kubernetes

struct PodNetworkTests {
    @Test func `a pod has the addresses of both families`() throws {
        let pod = #"{"status":{"podIP":"10.0.0.1","podIPs":[{"ip":"10.0.0.1"},{"ip":"fd00::1"}]}}"#
        #expect(try scan(pod) { try PodAddress(json: &$0) }.hosts == ["10.0.0.1", "fd00::1"])
    }

    @Test func `a pod without a list of addresses has its only address, or none`() throws {
        let running = try scan(#"{"status":{"podIP":"10.0.0.1"}}"#) { try PodAddress(json: &$0) }
        let pending = try scan(#"{"status":{}}"#) { try PodAddress(json: &$0) }
        #expect(running.hosts == ["10.0.0.1"])
        #expect(pending.hosts.isEmpty)
    }

    @Test func `the Services give their TCP node ports, their names, and their second family`() async throws {
        let web = """
            {"metadata":{"namespace":"shop","name":"web"},"spec":{"clusterIP":"10.96.0.5",
            "clusterIPs":["10.96.0.5","fd00::5"],"healthCheckNodePort":32000,
            "ports":[{"port":53,"nodePort":30053,"protocol":"UDP"},{"port":80,"nodePort":30080}]}}
            """
        let headless = #"{"metadata":{"namespace":"shop","name":"db"},"spec":{"clusterIP":"None"}}"#
        let script: StubResponses = ["GET /api/v1/services": [.list("Service", [web, headless])]]
        let targets = try await StubAPIServer.withClient(script) { client, _ in try await client.serviceTargets() }
        #expect(targets.nodePorts == [30080, 32000])
        #expect(targets.names == ["10.96.0.5": "shop/web", "fd00::5": "shop/web"])
        #expect(targets.secondFamily == [TCPEndpoint("fd00::5", port: 80)])
    }

    @Test(arguments: [
        (400, "X-Stream-Protocol-Version is required", Bool?.some(true)),
        (405, "Debug endpoints are disabled.", false),
        (500, "error dialing backend", false),
        (403, "Forbidden (user=kube-apiserver-kubelet-client, verb=create, resource=nodes)", false),
        (403, #"User "evenkeel" cannot create resource "pods/portforward""#, nil),
    ])
    func `only the runtime's answer shows that a stream would work`(
        status: Int,
        text: String,
        works: Bool?
    ) async throws {
        let script: StubResponses = ["POST /api/v1/namespaces/probe/pods/one/portforward": [.failure(status, text)]]
        let answer = try await StubAPIServer.withClient(script) { client, _ in
            try await client.send(.stream, toProbePod: PodID(namespace: "probe", name: "one"), timeout: .seconds(60))
        }
        #expect(answer == works)
    }

    @Test func `a node's facts leave out Ready and Evenkeel's conditions, and a missing node has none`() async throws {
        let node = """
            {"status":{"allocatable":{"cpu":"2","memory":"1Ki","nvidia.com/gpu":"1"},
            "conditions":[{"type":"Ready","status":"True"},{"type":"DiskPressure","status":"False"},
            {"type":"Drained","status":"True","reason":"EvenkeelDrainCompleted"}],
            "addresses":[{"type":"InternalIP","address":"10.0.0.1"},{"type":"Hostname","address":"n1"}],
            "runtimeHandlers":[{"name":""},{"name":"runsc","features":{"userNamespaces":true}}],
            "daemonEndpoints":{"kubeletEndpoint":{"Port":10250}}}}
            """
        let expected = [
            "allocatable/cpu": "2000", "allocatable/memory": "1024", "allocatable/nvidia.com/gpu": "1",
            "condition/DiskPressure": "False", "address/InternalIP/10.0.0.1": "", "runtime-handler/runsc": "",
            "kubelet-port": "10250",
        ]
        try await StubAPIServer.withClient(["GET /api/v1/nodes/n1": [.json(node)]]) { client, _ in
            let facts = try await client.nodeFacts(of: "n1")
            let missing = try await client.nodeFacts(of: "n2")
            #expect(facts == expected)
            #expect(missing.isEmpty)
        }
    }
}
