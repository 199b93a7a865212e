import ClusterModel
import Support

/// Names of nodes as people type them.
enum NodeNameValidator {
    /// - Parameter option: what gave the name, for the message.
    /// - Returns: the node of that name.
    @discardableResult
    static func check(_ name: String, option: String, in cluster: Cluster) throws -> Node {
        if let node = cluster.node(name) { return node }
        let known = cluster.nodes.prefix(8).map(\.name).joined(separator: ", ")
        throw UserError(
            "\(option) \(name): the cluster has no such node: correct the name "
                + "(there are \(known)\(cluster.nodes.count > 8 ? ", …" : ""))",
            isUsage: true
        )
    }
}
