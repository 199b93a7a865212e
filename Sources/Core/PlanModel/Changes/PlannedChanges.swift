package import ClusterModel

/// What a run changes on which kind of machine, beside the playbook and its inputs, which are the same for all.
///
/// A run records this at its start, because a bad step could change the kind of a node.
package struct PlannedChanges: Hashable, Sendable, Codable {
    /// The kind of all machines that are not in `otherKinds`.
    private let usualKind: String
    /// The names of the machines of each other kind.
    private let otherKinds: [String: [String]]
    /// Nil if the playbook lists no updates.
    package var updates: PlannedUpdates?
    /// The nodes that may reboot by kexec. Those of a group can prove it for each other. Nil without `policy.kexec`.
    package var kexecGroups: [[String]]?

    package init(kinds: [String: String], updates: PlannedUpdates? = nil) {
        var groups = Dictionary(grouping: kinds.keys.sorted()) { kinds[$0, default: ""] }
        usualKind = groups.max { ($0.value.count, $0.key) < ($1.value.count, $1.key) }?.key ?? ""
        groups[usualKind] = nil
        (otherKinds, self.updates) = (groups, updates)
    }

    package init(of plan: Plan, in cluster: Cluster) {
        let machines = plan.request.machines.map { ($0.name, "\($0.role.rawValue) machine") }
        self.init(kinds: cluster.kinds(of: plan.nodes).merging(machines) { $1 }, updates: plan.updates)
    }

    package func kinds(of names: [String]) -> [String: String] {
        let others = Dictionary(otherKinds.flatMap { kind, nodes in nodes.map { ($0, kind) } }) { $1 }
        return names.reduce(into: [:]) { $0[$1] = others[$1] ?? usualKind }
    }

    /// What these machines get, or have tested if they have passed.
    package func byKind(of names: [String]) -> ChangesByKind {
        let kinds = kinds(of: names)
        var targets = Dictionary(kinds.values.map { ($0, Set<String>()) }) { $1 }
        for group in updates?.groups ?? [] {
            for kind in Set(group.nodes.compactMap { kinds[$0] }) {
                targets[kind]?.formUnion(group.packages.map(\.target))
            }
        }
        return ChangesByKind(targets)
    }
}
