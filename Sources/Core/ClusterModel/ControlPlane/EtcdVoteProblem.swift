/// Why a node's member of etcd has no vote. k3s and RKE2 write it to the node, as the reason of a condition that is not True.
package enum EtcdVoteProblem: String, Hashable, Sendable {
    /// It does not answer, or reports errors.
    case unhealthy = "Unhealthy"
    /// It has joined a short time ago, and still copies the data.
    case learner = "MemberIsLearner"
    /// The node is meant to have a member, and etcd does not list one.
    case notAMember = "NotAMember"

    package static let condition = "EtcdIsVoter"
}
