/// The change of one package on a machine.
package struct PackageUpdate: Hashable, Sendable, Codable {
    package var name: String
    /// Nil for a package that the machine does not have yet.
    package var from: String?
    package var to: String
    /// True if the update takes full effect only after a reboot. Otherwise nil.
    package var needsReboot: Bool?
    /// True if an undo cannot install `from` again. Otherwise nil.
    package var cannotGoBack: Bool?

    package init(_ name: String, from: String?, to: String, needsReboot: Bool = false) {
        (self.name, self.from, self.to, self.needsReboot) = (name, from, to, needsReboot ? true : nil)
    }

    /// The name and the new version. This is what a node tests for the others.
    package var target: String { "\(name) \(to)" }

    package var isKernel: Bool { needsReboot == true && ["linux-image", "kernel"].contains(where: name.hasPrefix) }
}

/// The updates that each machine gets. Each update is stored once, so the size does not grow with machines that are alike.
package struct PlannedUpdates: Hashable, Sendable {
    /// The updates that exactly these machines get. A machine gets those of all its groups.
    package struct Group: Hashable, Sendable, Codable {
        package var nodes: [String]
        package var packages: [PackageUpdate]
    }

    /// The machines that need no update are a group without packages. The updates of a machine in no group are unknown.
    package let groups: [Group]

    /// Returns nil if no machine has listed its updates.
    package init?(byNode: [String: [PackageUpdate]]) {
        if byNode.isEmpty { return nil }
        let alike = Array(Dictionary(grouping: byNode.keys) { byNode[$0, default: []] })
        var owners: [PackageUpdate: [Int]] = [:]
        for (index, entry) in alike.enumerated() {
            for update in Set(entry.key) { owners[update, default: []].append(index) }
        }
        var groups = Dictionary(grouping: owners.keys) { owners[$0, default: []] }.map { indices, packages in
            Group(
                nodes: indices.flatMap { alike[$0].value }.sorted(),
                packages: packages.sorted { ($0.target, $0.from ?? "") < ($1.target, $1.from ?? "") }
            )
        }
        groups += alike.filter(\.key.isEmpty).map { Group(nodes: $0.value.sorted(), packages: []) }
        self.groups = groups.sorted { one, other in
            one.nodes.count == other.nodes.count
                ? one.nodes.lexicographicallyPrecedes(other.nodes) : one.nodes.count > other.nodes.count
        }
    }

    /// Each different list of updates, with the machines that get it.
    package var lists: [Group] {
        var memberships: [String: [Int]] = [:]
        for (index, group) in groups.enumerated() {
            for node in group.nodes { memberships[node, default: []].append(index) }
        }
        return Dictionary(grouping: memberships.keys) { memberships[$0, default: []] }.map { indices, nodes in
            Group(nodes: nodes, packages: indices.flatMap { groups[$0].packages })
        }
    }

    /// The machines with an update that takes full effect only after a reboot.
    package var rebootingNodes: Set<String> {
        Set(groups.filter { $0.packages.contains { $0.needsReboot == true } }.flatMap(\.nodes))
    }

    package var byNode: [String: [PackageUpdate]] {
        lists.reduce(into: [:]) { all, list in for node in list.nodes { all[node] = list.packages } }
    }
}

extension PlannedUpdates: Codable {
    package init(from decoder: any Decoder) throws { groups = try [Group](from: decoder) }

    package func encode(to encoder: any Encoder) throws { try groups.encode(to: encoder) }
}
