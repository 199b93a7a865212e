import ClusterModel

/// A PodGroup: pods that are scheduled together.
struct PodGroup: Hashable {
    var id = PodID(namespace: "", name: "")
    /// True if the disruption of one pod stops all pods of the group.
    var stopsTogether = false

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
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

    /// Parses `disruptionMode`: a string before `v1beta1`, and an object with one member since then.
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
