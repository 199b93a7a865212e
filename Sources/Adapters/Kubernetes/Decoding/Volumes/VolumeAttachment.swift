import ClusterModel

/// The attachment of a PersistentVolume to one node.
struct VolumeAttachment: Hashable, Sendable {
    static let kind = "VolumeAttachment"

    private(set) var name = ""
    private(set) var node = ""
    private(set) var volume = ""
    private(set) var isAttached = false
    private(set) var hasDetachError = false

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec", "status": try cursor.object { try read($1, &$0) }
            default: try cursor.skip()
            }
        }
        name = head.name
    }

    private mutating func read(_ key: JSONStringSlice, _ cursor: inout JSONCursor) throws {
        switch key {
        case "nodeName": node = try cursor.text()
        case "source": volume = try cursor.map()["persistentVolumeName"] ?? ""
        case "attached": isAttached = try cursor.boolean()
        case "detachError":
            hasDetachError = try cursor.peek() != .null
            try cursor.skip()
        default: try cursor.skip()
        }
    }
}
