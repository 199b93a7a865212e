/// A kind of object in one version of its API, as `policy/v1beta1 PodDisruptionBudget`.
package struct GroupVersionKind: Hashable, Sendable, CustomStringConvertible {
    /// Group and version, as `policy/v1beta1` or `v1`.
    package var version: String
    package var kind: String

    package init(_ version: String, _ kind: String) {
        self.version = version
        self.kind = kind
    }

    package var description: String { "\(version) \(kind)" }
}

/// A deprecated API that a client has requested since the API server started.
package struct DeprecatedAPI: Hashable, Sendable {
    /// For example `policy/v1beta1 poddisruptionbudgets`.
    package var name: String
    /// The minor release that removes the API, such as `1.25`. Empty if no removal is planned.
    package var removedIn: String

    package init(name: String, removedIn: String) {
        self.name = name
        self.removedIn = removedIn
    }
}
