/// A problem found while reading a cluster, which did not stop the reading.
package enum SnapshotWarning: Hashable, Sendable {
    /// The pod's node is not in the snapshot. The pod uses no capacity, but its PDBs count it.
    case unknownNode(pod: PodID, node: String)
    /// Controllers own each other in a cycle. Each is treated as its own workload.
    case ownerCycle(WorkloadID)
    /// The snapshot has two different objects with the same kind and name. The later one was kept.
    case duplicate(object: String)
    /// A file in the snapshot's folder that holds no Kubernetes objects.
    case foreignFile(String)
    /// The user has no permission to list this kind.
    case notPermitted(kind: String)
    /// The API does not serve this kind.
    case notServed(kind: String)
    /// A warning or note that is specific to one orchestrator, such as Docker Swarm. `fix` is the advice for the user.
    case remark(LocalizableMessage, fix: LocalizableMessage, isWarning: Bool)
}

extension SnapshotWarning {
    /// Only the removal of a node needs this kind.
    package static let networkPolicies = "networkpolicies"

    package var message: LocalizableMessage {
        switch self {
        case .unknownNode(let pod, let node):
            """
            pod \(pod) is on node \(node), which is not in the snapshot, so the pod counts toward PDBs but uses no \
            capacity
            """
        case .ownerCycle(let workload):
            "\(workload): treated as a standalone workload, because its ownerReferences form a cycle"
        case .duplicate(let object): "\(object) is defined twice with different content; using the last definition"
        case .foreignFile(let file): "\(file): skipped, because the file contains no Kubernetes objects"
        case .notPermitted(let kind): "no permission to list \(kind)"
        case .notServed(let kind):
            "this API server does not serve \(kind), so the checks that need this resource are skipped"
        case .remark(let text, _, _): text
        }
    }
}
