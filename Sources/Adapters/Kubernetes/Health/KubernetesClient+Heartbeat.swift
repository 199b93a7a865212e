import BackendAPI
package import ClusterModel

extension KubernetesClient: NodeHeartbeatSource {
    /// Reads the node's Lease, which the kubelet renews every 10 seconds. The Node's own heartbeat can be minutes old.
    package func lastHeartbeat(of node: String) async throws -> Instant? {
        let request = APITransport.Request(
            path: "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/\(node)",
            purpose: "get leases in namespace kube-node-lease",
            timeout: .seconds(5)
        )
        do {
            return try await getIfExists(request) { try Lease(json: &$0) }?.terms.renewed
        } catch let failure as RequestFailure {
            throw failure.error
        }
    }
}
