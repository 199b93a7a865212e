/// The role of a node in a playbook. Scripts get it in the variable `ROLE`.
package enum PlaybookNodeRole: String, CaseIterable, Codable, Hashable, Sendable {
    /// The control-plane node that is maintained first. The cluster-wide part of an upgrade runs on this node.
    case firstControlPlane
    /// Every other control-plane node.
    case controlPlane
    case worker

    /// Determines the role of a node.
    ///
    /// - Parameters:
    ///   - first: the control-plane node that is maintained first.
    ///   - isServer: whether the node runs an API server.
    package init(of node: String, first: String?, isServer: Bool) {
        self = node == first ? .firstControlPlane : isServer ? .controlPlane : .worker
    }
}
