/// Groups the nodes that are of one kind and get the same updates. It tells whether some nodes can be the test for another.
package struct TestGroups: Hashable, Sendable {
    private struct Group: Hashable, Sendable {
        var kind: String
        var targets: Set<String>
    }

    private var groups = [Group(kind: "", targets: [])]
    private var sizes = [0]
    private var indices: [String: Int] = [:]

    /// Puts all nodes into one group.
    package init() {}

    package init(_ changes: PlannedChanges, nodes: [String]) {
        let lists = changes.updates?.lists
        let listOfNode = Dictionary(
            (lists ?? []).enumerated().flatMap { index, list in list.nodes.map { ($0, index) } }
        ) { $1 }
        let alike = Dictionary(grouping: changes.kinds(of: nodes)) { node, kind in
            "\(kind) \(listOfNode[node].map(String.init) ?? (lists == nil ? "" : node))"
        }
        var known: [Group: Int] = [:]
        for members in alike.values {
            let (node, kind) = members[0]
            // No other node can be the test for updates that are unknown.
            let targets = lists.map { lists in listOfNode[node].map { lists[$0].packages.map(\.target) } ?? [node] }
            let group = Group(kind: kind, targets: Set(targets ?? []))
            let index = known[group] ?? groups.count
            if known.updateValue(index, forKey: group) == nil {
                groups.append(group)
                sizes.append(0)
            }
            sizes[index] += members.count
            for member in members { indices[member.key] = index }
        }
    }

    package func group(of node: String) -> Int { indices[node] ?? 0 }

    /// The number of groups that have other nodes than these. It is at least one.
    package func count(besides nodes: Set<String>) -> Int {
        let excluded = Dictionary(grouping: nodes, by: group)
        return max(1, sizes.indices.count { sizes[$0] > excluded[$0, default: []].count })
    }

    package func areOfOneKind(_ one: Int, _ other: Int) -> Bool {
        one == other || groups[one].kind == groups[other].kind
    }

    package func updateCount(of node: String) -> Int { groups[group(of: node)].targets.count }

    /// True if the `passed` groups of the same kind have had every version that `group` gets.
    package func isTested(_ group: Int, by passed: [Int]) -> Bool {
        if passed.contains(group) { return true }
        let sameKind = passed.filter { areOfOneKind($0, group) }
        return !sameKind.isEmpty
            && groups[group].targets.allSatisfy { target in sameKind.contains { groups[$0].targets.contains(target) } }
    }
}
