import ClusterModel

/// A file or a container image that the playbook needs. The user must make it available to the nodes.
struct RequiredPlaybookArtifact: Codable, Hashable, Comparable, Sendable {
    /// `file` or `image`.
    let kind: String
    let name: String
    /// In an upgrade: the Kubernetes version that needs this file or image.
    let version: String?
    /// The CPU architecture of the nodes that need this file or image, from their label `kubernetes.io/arch`.
    let architecture: String?
    /// The number of nodes that need the file.
    private(set) var nodes = 0
    /// The nodes that cannot get this file or image.
    private(set) var missingOn: [String] = []

    init(kind: String, name: String, version: String?, architecture: String?) {
        (self.kind, self.name, self.version, self.architecture) = (kind, name, version, architecture)
    }

    mutating func add(node: String, isPresent: Bool) {
        nodes += 1
        if !isPresent { missingOn.append(node) }
    }

    static func < (one: Self, other: Self) -> Bool { one.order < other.order }

    private var order: (Int, String, String, String, String) {
        (version.flatMap { Version($0) }?.minor ?? 0, version ?? "", architecture ?? "", kind, name)
    }

    /// The version and architecture, such as `v1.34.3, amd64`.
    var group: String { [version, architecture].compactMap(\.self).joined(separator: ", ") }
}

extension [RequiredPlaybookArtifact] {
    /// Lists the files and images that the user must make available to the nodes. If none is missing, only `--verbose`
    /// shows the list.
    func lines(_ style: TextLayoutOptions) -> [String] {
        if isEmpty { return [] }
        let missing = count { !$0.missingOn.isEmpty }
        if missing == 0, !style.isVerbose {
            return ["The site has all \(count) files and images (--verbose lists them)."]
        }
        var lines = ["Files and images that this plan needs: the site lacks \(missing) of \(count)"]
        var group = ""
        for file in self {
            if file.group != group { lines.append("  \(file.group)") }
            group = file.group
            let location = file.missingOn.count == 1 ? file.missingOn[0] : file.missingOn.count.counted("node")
            lines.append(
                file.missingOn.isEmpty ? "    present  \(file.name)" : "    MISSING  \(file.name) (on \(location))"
            )
        }
        return lines
    }
}
