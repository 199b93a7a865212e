import ClusterModel

/// Decides for the Deployments without an annotation whether their only pod moves by start-first.
struct StartFirstPolicy: Sendable {
    var mode = StartFirstMode.off
    /// The namespaces in which RBAC allows the move. Nil for all, and for a snapshot, which cannot tell.
    var permittedNamespaces: Set<String>?

    func isPermitted(in namespace: String) -> Bool { permittedNamespaces?.contains(namespace) ?? true }
}
