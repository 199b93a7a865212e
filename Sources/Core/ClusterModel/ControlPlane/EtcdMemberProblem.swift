/// Why a node's etcd member has no vote. k3s and RKE2 report this as the reason of the node condition `EtcdIsVoter`.
package enum EtcdMemberProblem: String, Hashable, Sendable {
    /// The member does not answer, or reports errors.
    case unhealthy = "Unhealthy"
    /// The member joined recently and is still copying the data.
    case learner = "MemberIsLearner"
    /// The node should have a member, but etcd does not list one.
    case notAMember = "NotAMember"

    package static let condition = "EtcdIsVoter"
}
