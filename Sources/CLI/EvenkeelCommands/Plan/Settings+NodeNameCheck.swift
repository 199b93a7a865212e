import ClusterModel
import Config
import SSH
import Support

extension Settings {
    /// Throws if an entry under `nodes` in the settings names a node that is not in the cluster. The name is probably
    /// misspelt, and the entry would have no effect.
    ///
    /// - Parameter file: the name of the settings file, for messages.
    func checkNodes(against cluster: Cluster, file: String?) throws {
        // The setting `nodes` may also name the hosts in `kubernetes.via`. Evenkeel reaches the API through these
        // hosts, and they do not have to be nodes of the cluster.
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
