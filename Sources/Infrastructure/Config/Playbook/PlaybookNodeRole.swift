/// The role of a node in a playbook. Scripts get it in the variable `ROLE`.
package enum PlaybookNodeRole: String, CaseIterable, Codable, Hashable, Sendable {
    /// The control-plane node that is maintained first. The cluster-wide part of an upgrade runs on this node.
    case firstControlPlane
    /// Every other control-plane node.
    case controlPlane
    case worker

    package init(of node: String, firstControlPlaneNode: String?, runsAPIServer: Bool) {
        self = node == firstControlPlaneNode ? .firstControlPlane : runsAPIServer ? .controlPlane : .worker
    }
}
