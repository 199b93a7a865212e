package import BackendAPI
package import ClusterModel

extension KubernetesClient: PodNetworkAPI {
    package func serviceTargets() async throws -> ServiceTargets {
        try await requester.get("/api/v1/services", to: "list services") { cursor in
            var targets = ServiceTargets()
            let cache = JSONParseCache()
            try cursor.object(at: "items") { cursor in
                for service in try cursor.list({ try ServiceSelectorAndExposure(json: &$0, cache) }) {
                    targets.add(selector: service.labels, ports: service.targetPorts, in: service.id.namespace)
                    if service.id == PodID(namespace: "default", name: "kubernetes"), let host = service.hosts.first,
                        let port = service.ports.first
                    {
                        targets.api = TCPEndpoint(host, port: port)
                    }
                }
            }
            return targets
        }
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
