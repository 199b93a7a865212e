import ClusterModel
import Support

extension ExclusiveInlineVolume {
    /// The inline volume types whose disk only one pod on a node can use, each with the fields that identify the disk.
    /// For AWS EBS, this restriction applies even if the disk is mounted read-only.
    static let kinds = [
        "iscsi": ["iqn"], "rbd": ["pool", "image"], "gcePersistentDisk": ["pdName"],
        "awsElasticBlockStore": ["volumeID"],
    ]

    /// Parses an inline volume whose disk only one pod on a node can use, such as an iSCSI disk. Nil for other volume
    /// types.
    ///
    /// - Parameter cursor: a cursor at a pod's volume source. The caller's cursor does not move.
    init?(_ kind: String, _ cursor: JSONCursor) {
        guard let members = Self.kinds[kind] else { return nil }
        var (cursor, values, isReadOnly) = (cursor, [String: String](), false)
        tryOrLog {
            try cursor.object { cursor, key in
                if key.is("readOnly") {
                    isReadOnly = try cursor.boolean()
                } else if let member = members.first(where: { $0 == key.text }) {
                    values[member] = try cursor.scalar()
                } else {
                    try cursor.skip()
                }
            }
        }
        if values.isEmpty { return nil }
        let name = members.compactMap { values[$0] }.joined(separator: "/")
        self.init(name: "\(kind) \(name)", isReadOnly: isReadOnly && kind != "awsElasticBlockStore")
    }
}
