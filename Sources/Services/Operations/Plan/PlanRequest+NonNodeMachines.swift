import ClusterModel
import Config
import PlanModel
import Support

extension PlanRequest {
    /// Adds the control-plane machines outside the cluster to the plan. A machine is added only if the playbook has
    /// steps for its role.
    ///
    /// - Throws: ``UserError`` if an upgrade would leave out some API server machines.
    mutating func selectMachines(for playbook: Playbook?, in cluster: Cluster) throws {
        let withSteps = allMachines.filter { playbook?.steps(for: PlaybookNodeRole(of: $0)).isEmpty == false }
        selectMachines(withRoles: Set(withSteps.map(\.role)), in: cluster)
        let servers = cluster.controlPlane.servers
        let upgradesServerNode = cluster.nodes.contains { node in
            guard includes(node), servers[node.name] != nil, let old = cluster.apiVersion(on: node) else {
                return false
            }
            return targetVersion?.hasLaterMinor(than: old) == true
        }
        guard upgradesControllers || upgradesServerNode,
            let left = otherMachines.first(where: { $0.role == .controller })
        else { return }
        throw UserError(
            "the plan omits controller \(left.name), whose API server must not be older than the kubelets: include "
                + "all controllers in this upgrade",
            isUsageError: true
        )
    }
}
