import ClusterModel
import Support

/// Validates node names that users type.
enum NodeNameValidator {
    /// Returns the node with this name. Throws if the cluster has no such node.
    ///
    /// - Parameter option: the option or command in which the user typed the name, for the error message.
    @discardableResult
    static func check(_ name: String, option: String, in cluster: Cluster) throws -> Node {
        if let node = cluster.node(name) { return node }
        let known = cluster.nodes.prefix(8).map(\.name).joined(separator: ", ")
        throw UserError(
            "\(option) \(name): the cluster has no such node: correct the name "
                + "(there are \(known)\(cluster.nodes.count > 8 ? ", …" : ""))",
            isUsageError: true
        )
    }
}
