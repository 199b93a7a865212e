package import BackendAPI
package import ClusterModel
import Execution
package import NodeAccess
import Support

/// Removes the pods and the etcd member of a powered-off node. Uses the cluster's API and SSH.
package struct PodAndEtcdMemberRemover: DeadNodeCleanupOperations {
    /// Removes the node's etcd member. This matters because a dead member still counts toward the quorum.
    private var etcdMemberRemoval: EtcdMemberRemoval?
    /// Runs commands over SSH on the nodes of the other etcd members.
    private var etcdNodeRunner: ParallelNodeRunner?
    /// The UID of the Node object to delete. Set only if Kubernetes does not support the out-of-service taint. Deleting
    /// the Node then removes its pods instead.
    private var uidToDelete: String?
    private let control: any PoweredOffNodeAPI

    /// Prepares the removal of a powered-off node's pods and etcd member. Changes nothing in the cluster yet.
    ///
    /// - Parameters:
    ///   - node: nil if the node is no longer in the cluster.
    ///   - proof: a description of the evidence that the node's machine is powered off.
    /// - Throws: if the node cannot be drained.
    package init(
        _ node: Node?,
        proof: String,
        deletesNode: Bool,
        removesEtcdMember: Bool,
        in cluster: Cluster,
        on backend: any ClusterBackend,
        _ access: SSHAccessResolver
    ) async throws {
        guard let control = backend.poweredOffNodes else {
            throw UserError(
                "draining a powered-off node is not supported on \(backend.orchestratorName): remove the node with the orchestrator's own tools"
            )
        }
        self.control = control
        guard let node else { return }
        if let problem = control.markingUnsupportedReason(in: cluster) {
            guard deletesNode else {
                throw UserError(
                    "\(node.name) is powered off (\(proof)), but \(problem). To remove the node's pods, use `drain` "
                        + "or `plan replace` with --delete-node"
                )
            }
            uidToDelete = node.uid
        }
        let names = cluster.controlPlane.members.keys
        let others = cluster.nodes.filter { names.contains($0.name) && $0.name != node.name }
        guard removesEtcdMember, names.contains(node.name), !others.isEmpty else { return }
        let members = try await access.parallelRunner(others)
        etcdMemberRemoval = try await EtcdMemberRemoval.prepare(of: node, in: cluster, asking: members)
        self.etcdNodeRunner = members
    }

    /// Describes the planned removal of the node's etcd member. Nil if no member would be removed.
    package var etcdRemovalPreview: String? { etcdMemberRemoval?.text(isDone: false) }

    func removeMember(of node: String) async throws -> String? {
        guard let etcdMemberRemoval, let etcdNodeRunner else { return nil }
        do { try await etcdMemberRemoval.perform(through: etcdNodeRunner) } catch let problem as UserError {
            throw ClusterAPIError.unexpected("\(problem)")
        }
        return etcdMemberRemoval.text(isDone: true)
    }

    func markOutOfService(_ node: String, owner: String) async throws {
        if let uidToDelete {
            try await control.deleteNode(node, uid: uidToDelete)
        } else {
            try await control.markOutOfService(node, owner: owner)
        }
    }

    package func unmarkOutOfService(_ node: String, owner: String) async throws {
        try await control.unmarkOutOfService(node, owner: owner)
    }

    package func remainingResources(on node: String) async throws -> (pods: [Pod], volumes: Int) {
        try await control.remainingResources(on: node)
    }
}
