package import ClusterModel
import Support

/// Validates node names that users type.
package enum NodeNameValidator {
    /// The distinct names in the values of an option, sorted. A value can be a list with commas, and a name can begin
    /// with `node/`, as `kubectl get nodes -o name` prints it.
    package static func names(in values: [String]) -> [String] {
        let names = values.flatMap { value in
            let parts = value.split { $0 == "," || $0.isWhitespace }.map { String($0.trimmingPrefix("node/")) }
            // An empty value, as from an unset variable, must not select all nodes.
            return parts.isEmpty ? [value] : parts
        }
        return Set(names).sorted()
    }

    /// Returns the node with this name. Throws if the cluster has no such node.
    ///
    /// - Parameter option: the option or command in which the user typed the name, for the error message.
    @discardableResult
    package static func check(_ name: String, option: String, in cluster: Cluster) throws -> Node {
        if let node = cluster.node(name) { return node }
        throw UserError("\(option) \(name): \(advice(in: cluster))", isUsageError: true)
    }

    /// Nil if the cluster has a node with this name.
    static func problem(of name: String, in cluster: Cluster) -> String? {
        cluster.node(name) == nil ? advice(in: cluster) : nil
    }

    private static func advice(in cluster: Cluster) -> String {
        let known = cluster.nodes.prefix(8).map(\.name).joined(separator: ", ")
        return
            "no such node in the cluster (available: \(known)\(cluster.nodes.count > 8 ? ", …" : "")). Fix the name"
    }
}
