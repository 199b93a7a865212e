import ClusterModel
import Support

extension SingleWriterInlineVolume {
    /// The inline volume types that two pods on one node cannot share, with the fields that identify the disk. EBS
    /// disks cannot be shared even read-only.
    static let kinds = [
        "iscsi": ["iqn"], "rbd": ["pool", "image"], "gcePersistentDisk": ["pdName"],
        "awsElasticBlockStore": ["volumeID"],
    ]

    /// Parses an inline volume that two pods on one node cannot share, such as iSCSI. Nil for other types.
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
