import ClusterModel
import NodeAccess

/// The etcd members and controllers that `init` has found outside of the cluster's Nodes.
///
/// Evenkeel maintains such a machine without a drain. So if it may be a Node under another address, the user must
/// confirm it first.
struct DiscoveredMachines {
    private(set) var confirmed: [ExternalMachine] = []
    private(set) var unconfirmed: [ExternalMachine] = []

    init(in cluster: Cluster, _ match: InventoryMatch?) {
        if let match, !match.machines.isEmpty {
            let lacksControlPlaneNode = match.missingNodes.contains(where: cluster.controlPlane.contains)
            if lacksControlPlaneNode { unconfirmed = match.machines } else { confirmed = match.machines }
            return
        }
        // The inventory knows all addresses of the members, and it has shown that they are Nodes.
        if match?.hosts.values.contains(where: { $0.groups.contains("etcd") }) == true { return }
        unconfirmed = ExternalControlPlane(of: cluster, cluster.controlPlane, machines: []).unlistedHosts.enumerated()
            .map {
                ExternalMachine(name: "external-etcd-\($0.offset + 1)", address: $0.element, role: .etcd)
            }
    }

    /// The lines for the summary of `init`.
    var lines: [String] {
        var lines: [String] = []
        if !confirmed.isEmpty {
            lines.append("Machines that are no Nodes: \(confirmed.map(\.name).joined(separator: ", ")).")
        }
        if !unconfirmed.isEmpty {
            lines += [
                "No Node has these addresses of the control plane: \(unconfirmed.map(\.address).joined(separator: ", ")).",
                "  If they are machines of their own, remove the # before `machines` in the settings.",
            ]
        }
        if (confirmed + unconfirmed).contains(where: { $0.role == .etcd }) {
            lines.append("  Guide: docs/sites/external-etcd.md")
        }
        return lines
    }
}
