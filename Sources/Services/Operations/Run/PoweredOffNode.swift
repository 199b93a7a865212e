import ClusterModel
import NodeAccess
import PlanModel
import Rollout

/// A powered-off node that the plan replaces, together with the object that removes its pods.
package struct PoweredOffNode {
    let name: String
    /// A description of the evidence that the node's machine is powered off. Nil if the journal already records such
    /// evidence.
    let proof: String?
    package let control: PodAndEtcdMemberRemover

    /// Checks that the node to replace is powered off, and prepares to remove its pods. Nil if the user has not
    /// declared it powered off.
    ///
    /// The proof comes from the user (`claim`) or from earlier `events`. An earlier proof expires when the node
    /// contacts the cluster again.
    init?(
        of plan: Plan,
        after events: [TimestampedRunEvent],
        _ claim: NodePowerOffVerifier?,
        _ access: SSHAccessResolver,
        at control: RunBackendAndJournal
    ) async throws {
        let recordedProof = events.poweredOffEvidence
        let isRequested = claim?.isProvided == true
        guard case .replace(let name, _) = plan.request.purpose else {
            if !isRequested { return nil }
            throw CommandError(
                "this plan cannot return a powered-off machine to service. Plan again with `--skip NODE`, and replace "
                    + "the node with `evenkeel plan replace NODE`",
                code: .usage
            )
        }
        let node = control.cluster.node(name)
        if let claim, isRequested, let node {
            proof = try await claim.prove(node, access)
        } else {
            proof = nil
        }
        guard let evidence = proof ?? recordedProof else {
            if claim != nil, let node { try Self.requireKubelet(of: node, in: control.cluster) }
            return nil
        }
        self.name = name
        self.control = try await PodAndEtcdMemberRemover(
            node,
            proof: evidence,
            deletesNode: plan.request.deletesNode,
            removesEtcdMember: claim.map { $0.removesEtcdMember ?? plan.request.deletesNode } ?? false,
            in: control.cluster,
            on: control.backend,
            access
        )
    }

    private static func requireKubelet(of node: Node, in cluster: Cluster) throws {
        guard !node.ready, cluster.pods.contains(where: { $0.node == node.name && $0.isEvictable }) else { return }
        throw CommandError(
            "\(node.name) is not Ready, so its pods cannot terminate: if the machine is off, add --powered-off "
                + "\(node.name) or --off-check; otherwise restore the kubelet first"
        )
    }
}
