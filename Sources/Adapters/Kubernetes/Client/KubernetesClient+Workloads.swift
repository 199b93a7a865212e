import ClusterModel
import Foundation

/// Reads a single workload, such as a Deployment, with a `list` request instead of `get`. Planning needs the `list`
/// permission anyway, so no further RBAC permission is required.
extension KubernetesClient {
    /// Reads one workload. Nil if it is gone, or its kind is not supported.
    func read<Value>(_ workload: WorkloadID, _ body: (inout JSONCursor) throws -> Value) async throws -> Value? {
        guard let resource = workload.resource else { return nil }
        let name = workload.name.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? ""
        let request = APITransport.Request(
            path: "/apis/\(resource.group)/namespaces/\(workload.namespace)/\(resource.plural)"
                + "?fieldSelector=metadata.name%3D\(name)",
            purpose: "list \(resource.plural)"
        )
        let found = try await getIfExists(request) { cursor in
            var found: Value?
            try cursor.object(at: "items") { try $0.array { found = try body(&$0) } }
            return found
        }
        return found ?? nil
    }
}

extension WorkloadID {
    /// The API group and version of the workload's kind, and the resource name in URL paths.
    var resource: (group: String, plural: String)? {
        switch kind {
        case "Deployment": ("apps/v1", "deployments")
        case "ReplicaSet": ("apps/v1", "replicasets")
        case "StatefulSet": ("apps/v1", "statefulsets")
        case "Job": ("batch/v1", "jobs")
        default: nil
        }
    }
}
