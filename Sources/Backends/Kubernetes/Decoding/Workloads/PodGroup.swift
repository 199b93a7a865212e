import ClusterModel

/// A PodGroup: pods that are placed together.
struct PodGroup: Hashable {
    var id = PodID(namespace: "", name: "")
    /// When one of its pods goes, all of them do.
    var stopsTogether = false

    init(json cursor: inout JSONCursor, _ shared: ParseCache) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": try cursor.object(at: "disruptionMode") { stopsTogether = try Self.parseStopsTogether(&$0) }
            default: try cursor.skip()
            }
        }
        id = head.id
    }

    /// A word before `v1beta1`, an object with one member since.
    private static func parseStopsTogether(_ cursor: inout JSONCursor) throws -> Bool {
        guard try cursor.peek() == .object else { return try cursor.scalar() == "PodGroup" }
        var stopsTogether = false
        try cursor.object { cursor, key in
            if key.is("all") { stopsTogether = try cursor.peek() != .null }
            try cursor.skip()
        }
        return stopsTogether
    }
}
