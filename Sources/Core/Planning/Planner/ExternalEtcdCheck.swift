import ClusterModel
import PlanModel

/// Reports the control-plane machines that the plan does not maintain. Covers only machines without a Node object, such
/// as external etcd hosts.
struct ExternalEtcdCheck {
    let cluster: Cluster
    /// The original request, which still includes the blocked machines. Other findings already report those machines.
    let request: PlanRequest

    func findings(of plan: Plan) -> [Finding] {
        if cluster.datastoreHosts.isEmpty, request.otherMachines.isEmpty { return [] }
        let plane = cluster.controlPlane
        let server = plan.nodes.filter { plane.servers[$0] != nil }.min()
        guard server != nil || !plan.request.machines.isEmpty || plane.servers.isEmpty && !plan.waves.isEmpty else {
            return []
        }
        let leftOut = plan.playbook == nil ? nil : machinesLeftOut()
        return [unlistedHosts(plane, on: server), leftOut].compactMap(\.self)
    }

    /// Reports etcd hosts that are neither a node nor a machine in the settings. Such a host might really be a node
    /// with a second address, and so get drained.
    private func unlistedHosts(_ plane: ControlPlane, on server: String?) -> Finding? {
        let hosts = ExternalControlPlane(of: cluster, plane, machines: request.allMachines).unlistedHosts
        if hosts.isEmpty { return nil }
        let list = hosts.joined(separator: ", ")
        let message: LocalizableMessage =
            plane.members.isEmpty && request.allMachines.isEmpty
            ? """
            \(cluster.datastore) runs at \(list), but no node has a matching address, so quorum cannot be checked
            """
            : "\(cluster.datastore) also has members whose addresses match no node (\(list)), so the plan does not include them"
        let names = (1...).lazy.map { "etcd-\($0)" }.filter {
            cluster.node($0) == nil && !request.hasMachine(named: $0)
        }
        let entries = zip(names, hosts).map { name, host in
            "{name: \(name), address: \(host.contains(":") ? "\"\(host)\"" : host), role: etcd}"
        }
        let line = LocalizableMessage("machines: [\(entries.joined(separator: ", "))]" as String)
        let isServerDown = plane.members.isEmpty && cluster.nodes.contains { plane.contains($0.name) && !$0.ready }
        return Finding(
            rule: .controlPlaneQuorum,
            severity: isServerDown ? .warning : .note,
            node: server,
            message: message,
            fix: "if these are external hosts, add them to the config: \(command: line)"
        )
    }

    /// Reports machines from the settings that the plan does not maintain. Applies only to plans for the whole cluster.
    /// Machines that the user has skipped are not reported.
    private func machinesLeftOut() -> Finding? {
        guard request.returnsNodes, request.selector.isEmpty, request.nodeNames == nil else { return nil }
        let machines = request.otherMachines.filter { !request.skippedNodes.contains($0.name) }
        if machines.isEmpty { return nil }
        let roles = Set(machines.map(\.role.rawValue)).sorted().joined(separator: ", ")
        return Finding(
            rule: .controlPlaneQuorum,
            severity: .note,
            message:
                "this plan skips \(machines.map(\.name).joined(separator: ", ")), because the playbook has no steps "
                + "for the role `\(roles)`",
            fix: "maintain the skipped hosts separately, or add a playbook stage with `roles: [\(roles)]`"
        )
    }
}
