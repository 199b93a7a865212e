import ClusterModel
import NodeAccess

/// The etcd and control-plane machines that `init` has found outside Kubernetes.
///
/// Evenkeel maintains these machines without a drain. But a machine could really be a Node with a second address. In
/// case of doubt, the user must confirm the machine.
struct DiscoveredMachines {
    private(set) var confirmed: [NonNodeControlPlaneMachine] = []
    private(set) var unconfirmed: [NonNodeControlPlaneMachine] = []

    init(in cluster: Cluster, _ match: InventoryHostToNodeMapping?) {
        if let match, !match.machines.isEmpty {
            let lacksControlPlaneNode = match.missingNodes.contains(where: cluster.controlPlane.contains)
            if lacksControlPlaneNode { unconfirmed = match.machines } else { confirmed = match.machines }
            return
        }
        // The Ansible inventory lists only cluster nodes in its `etcd` group. So etcd has no external machines.
        if match?.hosts.values.contains(where: { $0.groups.contains("etcd") }) == true { return }
        unconfirmed = ExternalControlPlane(of: cluster, cluster.controlPlane, machines: []).unlistedHosts.enumerated()
            .map {
                NonNodeControlPlaneMachine(name: "external-etcd-\($0.offset + 1)", address: $0.element, role: .etcd)
            }
    }

    /// The lines for the summary of `init`.
    var lines: [String] {
        var lines: [String] = []
        if !confirmed.isEmpty {
            lines.append("External hosts: \(confirmed.map(\.name).joined(separator: ", ")).")
        }
        if !unconfirmed.isEmpty {
            lines += [
                """
                These control-plane addresses do not match any Node: \
                \(unconfirmed.map(\.address).joined(separator: ", ")).
                """,
                "  If they are external hosts, uncomment `machines` in the config file.",
            ]
        }
        if (confirmed + unconfirmed).contains(where: { $0.role == .etcd }) {
            lines.append("  See Evenkeel's manual: docs/distributions.md#external-etcd")
        }
        return lines
    }
}
