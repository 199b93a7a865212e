import ClusterModel

/// Removes the etcd member of a dead control-plane node, through the remaining members.
///
/// Until it is removed, the dead member counts toward the quorum, and keeps the replacement node from joining.
package struct EtcdMemberRemoval: Hashable, Sendable {
    var member: EtcdStatusReport.Member
    /// The control-plane node that Evenkeel uses for the removal. The request goes to this node's etcd member.
    var viaNode: String
    /// The number of voting members after the removal.
    var remainingVoters: Int

    struct UnsafeRemovalError: Error, Hashable, CustomStringConvertible {
        var description: String
    }

    /// Checks that the node's etcd member can be removed safely. Nil if the node is not a member.
    ///
    /// - Parameter reports: the status of the other members.
    /// - Throws: ``UnsafeRemovalError`` if the member's identity is uncertain, or the quorum would be lost.
    init?(of node: Node, in cluster: Cluster, _ reports: [String: EtcdStatusReport]) throws(UnsafeRemovalError) {
        let withLeader = reports.filter { !$0.value.leader.isEmpty }.sorted { $0.key < $1.key }
        guard let (through, report) = withLeader.first(where: { !$0.value.members.isEmpty }) else {
            throw UnsafeRemovalError(
                description: "etcd has no leader, and removing a member requires quorum"
            )
        }
        guard let member = try Self.member(of: node, in: cluster, report.members) else { return nil }
        let answering = Set(reports.values.map(\.id))
        if answering.contains(member.id) || report.leader == member.id {
            throw UnsafeRemovalError(
                description: "etcd member \(member.text) is still active, so the machine is not powered off"
            )
        }
        let voters = report.members.filter { !$0.isLearner && $0.id != member.id }
        let following = Set(withLeader.filter { $0.value.leader == report.leader }.map(\.value.id))
        let healthy = voters.count { following.contains($0.id) }
        let needed = voters.count / 2 + 1
        guard healthy >= needed else {
            throw UnsafeRemovalError(
                description:
                    "without \(member.text), the \(voters.count)-member cluster needs \(needed) healthy for quorum "
                    + "but has only \(healthy) confirmed healthy; restore the other members first"
            )
        }
        (self.member, self.viaNode, remainingVoters) = (member, through, voters.count)
    }

    package func text(isDone: Bool) -> String {
        let left = remainingVoters == 1 ? "1 remains" : "\(remainingVoters) remain"
        return "etcd member \(member.text) \(isDone ? "is" : "would be") removed via \(viaNode); \(left)"
    }

    /// Finds the node's etcd member by address or by name. The address alone is not enough, because etcd might use a
    /// separate network.
    ///
    /// kubeadm names a member after its node. k3s and RKE2 append a dash and eight hexadecimal digits to the node's
    /// name.
    private static func member(
        of node: Node,
        in cluster: Cluster,
        _ members: [EtcdStatusReport.Member]
    ) throws(UnsafeRemovalError) -> EtcdStatusReport.Member? {
        let byName = members.filter { $0.isNamed(after: node.name) }
        let byAddress = members.filter { member in node.address.map(member.addresses.contains) ?? false }
        let others = cluster.nodes.filter { $0.name != node.name }
        let candidates = byAddress.isEmpty ? byName : byAddress
        guard let first = candidates.first else { return nil }
        let belongsToOtherNode = others.contains { other in
            first.isNamed(after: other.name)
                || (byAddress.isEmpty && other.address.map(first.addresses.contains) ?? false)
        }
        if candidates.count == 1, !belongsToOtherNode { return first }
        throw UnsafeRemovalError(
            description: "cannot tell which etcd member belongs to \(node.name); the candidates are "
                + (Set(byName + byAddress)).map(\.text).sorted().joined(separator: ", ")
        )
    }
}

extension EtcdStatusReport.Member {
    var text: String { "\(name) (\(id))" }

    fileprivate func isNamed(after node: String) -> Bool {
        if name == node { return true }
        guard name.hasPrefix(node + "-") else { return false }
        let rest = name.dropFirst(node.count + 1)
        return rest.count == 8 && rest.allSatisfy(\.isHexDigit)
    }
}
