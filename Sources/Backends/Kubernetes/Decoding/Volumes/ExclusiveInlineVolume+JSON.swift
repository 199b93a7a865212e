import ClusterModel
import Support

extension ExclusiveInlineVolume {
    /// The types of inline volumes whose disk cannot be shared by two pods on one node. Each type is listed with the
    /// fields that identify the disk. An AWS EBS disk cannot be shared even if it is mounted read-only.
    static let kinds = [
        "iscsi": ["iqn"], "rbd": ["pool", "image"], "gcePersistentDisk": ["pdName"],
        "awsElasticBlockStore": ["volumeID"],
    ]

    /// Parses an inline volume of a type such as iSCSI. Two pods on one node cannot share the disk of such a volume.
    /// Nil for other volume types.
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
