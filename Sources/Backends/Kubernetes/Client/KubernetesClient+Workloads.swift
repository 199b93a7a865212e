import ClusterModel
import Foundation

/// Single controllers, read by a list: that needs no right which a plan does not need.
extension KubernetesClient {
    /// Nil for a workload that is gone, or of a kind that is not read.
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
    /// The group and version of its kind, and the kind's name in paths.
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
