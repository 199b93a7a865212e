import ClusterModel
import Config
import SSH
import Support

extension Settings {
    /// Throws if `nodes` in the settings names an unknown node, which is probably a typo. `file` is the settings file,
    /// for the message.
    func checkNodes(against cluster: Cluster, file: String?) throws {
        // `nodes` may also name the jump hosts in `kubernetes.via`, which need not be nodes of the cluster.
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
