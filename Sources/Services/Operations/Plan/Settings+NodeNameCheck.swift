import ClusterModel
import Config
import SSH
import Support

extension Settings {
    /// Checks the names in the settings against the cluster. An unknown name under `nodes` is probably a typo, and
    /// throws. A node listed under `machines` throws too. `file` is the settings file, for the message.
    func checkNodes(against cluster: Cluster, file: String?) throws {
        try checkMachines(against: cluster, file: file ?? "evenkeel.yaml")
        // `nodes` may also name the jump hosts in `kubernetes.via`, which need not be nodes of the cluster.
        let gateways = Set(kubernetes.via.compactMap { SSHJumpHost($0)?.host })
        for entry in nodes {
            guard case .name(let pattern) = entry.match, !pattern.description.contains(where: { "*?".contains($0) })
            else { continue }
            guard cluster.node(pattern.description) == nil, !gateways.contains(pattern.description),
                !machines.contains(where: { $0.name == pattern.description })
            else { continue }
            let names = cluster.nodes.map(\.name).sorted()
            let known = names.prefix(8).joined(separator: ", ") + (names.count > 8 ? ", …" : "")
            throw UserError(
                "\(file ?? "evenkeel.yaml"): `nodes` lists `\(pattern)`, but the cluster has no such node (available: "
                    + "\(known)); fix the name, or remove the entry"
            )
        }
    }

    /// Throws if an entry under `machines` is really a cluster node. Evenkeel would maintain that node without draining
    /// it.
    private func checkMachines(against cluster: Cluster, file: String) throws {
        for machine in machines {
            // Compare the SSH port and jump host too, because several machines can share one address.
            let own = sshSettings(to: machine.name, labels: machine.labels)
            let same = cluster.nodes.first { node in
                guard node.namesAndAddresses.contains(own.host ?? machine.address) else { return false }
                let other = sshSettings(to: node.name, labels: node.labels)
                return own.port == other.port && own.jump == other.jump
            }
            guard let node = cluster.node(machine.name) ?? same else { continue }
            let shared = node.name == machine.name ? "name" : "address"
            throw UserError(
                "\(file): the `machines` entry `\(machine.name)` has the same \(shared) as node \(node.name); list "
                    + "only hosts outside the cluster, each with a unique name"
            )
        }
    }
}
