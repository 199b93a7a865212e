import ClusterModel

/// A file or a container image that the playbook needs. The user must make it available to the nodes.
package struct RequiredPlaybookArtifact: Codable, Hashable, Comparable, Sendable {
    /// `file` or `image`.
    package let kind: String
    package let name: String
    /// In an upgrade: the Kubernetes version that needs this file or image.
    package let version: String?
    /// The CPU architecture of the nodes that need this file or image, from their label `kubernetes.io/arch`.
    let architecture: String?
    /// The number of nodes that need the file.
    package private(set) var nodes = 0
    /// The nodes that cannot get this file or image.
    package private(set) var missingOn: [String] = []

    init(kind: String, name: String, version: String?, architecture: String?) {
        (self.kind, self.name, self.version, self.architecture) = (kind, name, version, architecture)
    }

    package mutating func add(node: String, isPresent: Bool) {
        nodes += 1
        if !isPresent { missingOn.append(node) }
    }

    package static func < (one: Self, other: Self) -> Bool { one.order < other.order }

    private var order: (Int, String, String, String, String) {
        (version.flatMap { Version($0) }?.minor ?? 0, version ?? "", architecture ?? "", kind, name)
    }

    /// The version and architecture, such as `v1.34.3, amd64`.
    package var group: String { [version, architecture].compactMap(\.self).joined(separator: ", ") }
}
