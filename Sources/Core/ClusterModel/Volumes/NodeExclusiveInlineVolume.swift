/// A disk that a pod names itself, without a claim, and that the scheduler gives to one pod of a node at a time; several may read it
/// (plugin VolumeRestrictions).
package struct NodeExclusiveInlineVolume: Hashable, Sendable {
    /// Its kind and what tells it from others, as `iscsi iqn.2026-01.example:san`.
    package var name: String
    package var isReadOnly: Bool

    package init(name: String, isReadOnly: Bool) { (self.name, self.isReadOnly) = (name, isReadOnly) }

    /// Whether pods with these two cannot share a node.
    package func conflicts(with other: NodeExclusiveInlineVolume) -> Bool {
        name == other.name && !(isReadOnly && other.isReadOnly)
    }
}
