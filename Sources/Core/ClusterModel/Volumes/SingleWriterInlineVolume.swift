/// A disk that is named directly in a pod spec, without a claim. Two pods on one node may use the same disk only if
/// both mount it read-only (scheduler plugin VolumeRestrictions).
package struct SingleWriterInlineVolume: Hashable, Sendable {
    /// The disk's type and identifier, such as `iscsi iqn.2026-01.example:san`.
    package var name: String
    package var isReadOnly: Bool

    package init(name: String, isReadOnly: Bool) { (self.name, self.isReadOnly) = (name, isReadOnly) }

    /// Whether two pods with these disks cannot share a node.
    package func conflicts(with other: SingleWriterInlineVolume) -> Bool {
        name == other.name && !(isReadOnly && other.isReadOnly)
    }
}
