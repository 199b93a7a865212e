import ClusterModel
import Config
import SSH
import Support

extension Settings {
    /// An entry for one node that the cluster does not have is a misspelt name: what it says would be ignored.
    ///
    /// - Parameter file: of the settings, as it was named.
    func checkNodes(against cluster: Cluster, file: String?) throws {
        // The API may be reached through a machine that is no node.
        let gateways = Set(kubernetes.via.compactMap { SSHJumpHost($0)?.host })
        for entry in nodes {
            guard case .name(let pattern) = entry.match, !pattern.description.contains(where: { "*?".contains($0) })
            else { continue }
            guard cluster.node(pattern.description) == nil, !gateways.contains(pattern.description) else { continue }
            let names = cluster.nodes.map(\.name).sorted()
            let known = names.prefix(8).joined(separator: ", ") + (names.count > 8 ? ", …" : "")
            throw UserError(
                "\(file ?? "evenkeel.yaml"): nodes: the cluster has no node `\(pattern)`: "
                    + "correct the name (there are \(known)), or remove the entry"
            )
        }
    }
}
