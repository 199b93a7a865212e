/// A kind of object in one version of its API, as `policy/v1beta1 PodDisruptionBudget`.
package struct APIVersion: Hashable, Sendable, CustomStringConvertible {
    /// Group and version, as `policy/v1beta1` or `v1`.
    package var version: String
    package var kind: String

    package init(_ version: String, _ kind: String) {
        self.version = version
        self.kind = kind
    }

    package var description: String { "\(version) \(kind)" }
}

/// A deprecated API that somebody has used since the server started.
package struct DeprecatedAPI: Hashable, Sendable {
    /// As `policy/v1beta1 poddisruptionbudgets`.
    package var name: String
    /// The minor release that serves it no more, as `1.25`; empty where none is set.
    package var removedIn: String

    package init(name: String, removedIn: String) {
        self.name = name
        self.removedIn = removedIn
    }
}
