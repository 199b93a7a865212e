import ClusterModel
import Support

extension NodeExclusiveInlineVolume {
    /// By the kind of a volume: the members that name the disk. Whoever mounts one of Amazon has it alone, to read as well.
    static let kinds = [
        "iscsi": ["iqn"], "rbd": ["pool", "image"], "gcePersistentDisk": ["pdName"],
        "awsElasticBlockStore": ["volumeID"],
    ]

    /// - Parameter cursor: at a volume of a pod; whoever calls reads on from there.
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
