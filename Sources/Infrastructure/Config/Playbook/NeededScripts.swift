/// The `needed` scripts of a playbook. Each ends with 0 if a node needs maintenance, and with 1 if it does not.
///
/// A playbook can join several parts with `include`. A node needs it if the node needs any part.
package struct NeededScripts: Codable, Hashable, Sendable {
    /// Every script of the playbook, also one that is never asked because another part is always needed.
    package private(set) var all: [String]
    private var byRole: [PlaybookNodeRole: [String]]
    /// True if the steps of the playbook come from several files.
    var isJoined = false

    /// - Parameter script: the script for all roles. Nil if every node needs the playbook.
    package init(_ script: String? = nil) {
        let scripts = script.map { [$0] } ?? []
        all = scripts
        byRole = Dictionary(uniqueKeysWithValues: PlaybookNodeRole.allCases.map { ($0, scripts) })
    }

    /// Returns the scripts to ask, of which one must say yes. Empty if the node is maintained without a question.
    ///
    /// An upgrade plans only nodes with an older version. No part of a joined playbook may leave them on that version.
    package func scripts(for role: PlaybookNodeRole, isUpgrade: Bool = false) -> [String] {
        isUpgrade && isJoined && PlaybookNodeRole.ofNodes.contains(role) ? [] : byRole[role, default: []]
    }

    /// True if a script can say that a node needs no maintenance.
    package var canSkipNodes: Bool { PlaybookNodeRole.ofNodes.contains { !scripts(for: $0).isEmpty } }

    /// Adds the scripts of another part. They apply only to the roles for which that part has steps.
    mutating func join(_ other: NeededScripts, ownRoles: Set<PlaybookNodeRole>, otherRoles: Set<PlaybookNodeRole>) {
        for role in PlaybookNodeRole.allCases {
            let (own, added) = (scripts(for: role), other.scripts(for: role))
            switch (ownRoles.contains(role), otherRoles.contains(role)) {
            case (true, false): break
            case (false, true): byRole[role] = added
            case (true, true), (false, false): byRole[role] = own.isEmpty || added.isEmpty ? [] : own + added
            }
        }
        all += other.all
        isJoined = true
    }
}
