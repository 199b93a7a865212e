import NodeAccess

extension InventoryHostToNodeMapping {
    /// The summary lines for `evenkeel init`. They list the nodes missing from the inventory, and the inventory values
    /// that Evenkeel skipped.
    func lines(nodeCount: Int) -> [String] {
        var lines = [
            missingNodes.isEmpty
                ? "The inventory covers all nodes."
                : "The inventory covers \(nodeCount - missingNodes.count) of \(nodeCount) nodes. Missing: \(Self.list(missingNodes))."
        ]
        if inventory.isIncomplete { lines.append("  Ansible skipped an inventory file that it could not parse.") }
        var hostsByNote: [String: [String]] = [:]
        for host in hosts.values {
            for note in host.notes { hostsByNote[note, default: []].append(host.name) }
        }
        return lines + hostsByNote.sorted { $0.key < $1.key }.map { "  \($0.key) (\(Self.list($0.value.sorted())))" }
    }

    private static func list(_ names: [String]) -> String {
        let shown = 10
        let rest = names.count > shown ? " and \(names.count - shown) more" : ""
        return names.prefix(shown).joined(separator: ", ") + rest
    }
}
