import BackendAPI
import ClusterModel
import Execution
import NodeAccess
import Support

/// A node whose machine is off, at a real site: the cluster's API, and etcd over SSH.
struct PoweredOffNodeCleaner: DeadNodeCleanupOperations {
    /// What has to be done to etcd first; it bears no other failure while it counts a member that is gone.
    private var removal: EtcdMemberRemoval?
    /// The machines of the other members.
    private var members: ParallelNodeRunner?
    /// The node to delete, on a cluster that cannot be told that its machine is off.
    private var uidToDelete: String?
    private let control: any PoweredOffNodeAPI

    /// - Parameters:
    ///   - node: nil where it is gone from the cluster.
    ///   - proof: why its machine counts as off, in words.
    /// - Throws: what stands against emptying the node; nothing has changed then.
    init(
        _ node: Node?,
        proof: String,
        deletesNode: Bool,
        removesEtcdMember: Bool,
        in cluster: Cluster,
        on backend: any ClusterBackend,
        _ access: SSHAccessResolver
    ) async throws {
        guard let control = backend.poweredOffNodes else {
            throw UserError("\(backend.system) cannot drain a node whose machine is off: remove it there")
        }
        self.control = control
        guard let node else { return }
        if let problem = control.markingUnsupportedReason(in: cluster) {
            guard deletesNode else {
                throw UserError(
                    "\(node.name) is off (\(proof)), but \(problem): only --delete-node, of `drain` or `plan replace`, "
                        + "removes its pods"
                )
            }
            uidToDelete = node.uid
        }
        let names = cluster.controlPlane.members.keys
        let others = cluster.nodes.filter { names.contains($0.name) && $0.name != node.name }
        guard removesEtcdMember, names.contains(node.name), !others.isEmpty else { return }
        let members = try await access.parallelRunner(others)
        removal = try await EtcdMemberRemoval.prepare(of: node, in: cluster, asking: members)
        self.members = members
    }

    /// What would be done to etcd, for people.
    var forecast: String? { removal?.text(isDone: false) }

    func removeMember(of node: String) async throws -> String? {
        guard let removal, let members else { return nil }
        do { try await removal.perform(through: members) } catch let problem as UserError {
            throw ClusterAPIError.unexpected("\(problem)")
        }
        return removal.text(isDone: true)
    }

    func markOutOfService(_ node: String, owner: String) async throws {
        if let uidToDelete {
            try await control.deleteNode(node, uid: uidToDelete)
        } else {
            try await control.markOutOfService(node, owner: owner)
        }
    }

    func unmarkOutOfService(_ node: String, owner: String) async throws {
        try await control.unmarkOutOfService(node, owner: owner)
    }

    func remainingResources(on node: String) async throws -> (pods: [Pod], volumes: Int) {
        try await control.remainingResources(on: node)
    }
}
