/// What a node is to a playbook; the value scripts see as `ROLE`.
package enum PlaybookNodeRole: String, CaseIterable, Codable, Hashable, Sendable {
    /// The control-plane node that is serviced first, and that the cluster-wide part of an upgrade runs on.
    case firstControlPlane
    /// Every other control-plane node.
    case controlPlane
    case worker

    /// - Parameters:
    ///   - first: the control-plane node that is serviced first.
    ///   - isServer: whether the node serves the API.
    package init(of node: String, first: String?, isServer: Bool) {
        self = node == first ? .firstControlPlane : isServer ? .controlPlane : .worker
    }
}
