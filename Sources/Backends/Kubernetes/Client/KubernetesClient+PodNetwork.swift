package import BackendAPI
package import ClusterModel
import HTTP

extension KubernetesClient: PodNetworkAPI {
    /// A few Services are enough to show whether the second address family works.
    private static let maxSecondFamilyTargets = 4

    package func serviceTargets() async throws -> ServiceTargets {
        try await requester.get("/api/v1/services", to: "list services") { cursor in
            var targets = ServiceTargets()
            let cache = JSONParseCache()
            try cursor.object(at: "items") { cursor in
                for service in try cursor.list({ try ServiceSelectorAndExposure(json: &$0, cache) }) {
                    targets.add(selector: service.labels, ports: service.targetPorts, in: service.id.namespace)
                    targets.nodePorts += service.tcpNodePorts
                    for ip in service.clusterIPs { targets.names[ip] = "\(service.id.namespace)/\(service.id.name)" }
                    if service.clusterIPs.count > 1, let port = service.tcpPorts.first {
                        targets.secondFamily.append(TCPEndpoint(service.clusterIPs[1], port: port))
                    }
                    if service.id == PodID(namespace: "default", name: "kubernetes"), let host = service.hosts.first,
                        let port = service.ports.first
                    {
                        targets.api = TCPEndpoint(host, port: port)
                    }
                }
            }
            targets.nodePorts = Set(targets.nodePorts).sorted()
            let secondFamily = targets.secondFamily.sorted { $0.host < $1.host }
            targets.secondFamily = Array(secondFamily.prefix(Self.maxSecondFamilyTargets))
            return targets
        }
    }

    package func nodeFacts(of node: String) async throws -> [String: String] {
        let request = APITransport.Request(path: "/api/v1/nodes/\(node)", purpose: "get nodes")
        let read = try await retryPolicy.run { try await self.getIfExists(request) { try ParsedNodeFacts(json: &$0) } }
        return read?.values ?? [:]
    }

    package func watchedAddress(ofProbePod pod: PodID) -> PodAddress? {
        watched.probePod(pod).flatMap { $0.address.host.isEmpty ? nil : $0.address }
    }

    /// With `resourceVersion=0`, the API server answers from its index of nodes, and does not read all pods from etcd.
    package func podAddresses(on node: String) async throws -> [PodAddress] {
        let path = "/api/v1/pods?resourceVersion=0&fieldSelector=spec.nodeName%3D\(node)"
        return try await requester.get(path, to: "list pods") { cursor in
            var pods: [PodAddress] = []
            try cursor.object(at: "items") { pods = try $0.list { try PodAddress(json: &$0) } }
            return pods.filter { !$0.host.isEmpty }
        }
    }
}
