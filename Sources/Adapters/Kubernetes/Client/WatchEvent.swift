import ClusterModel

/// One event of a Kubernetes watch stream.
enum WatchEvent {
    /// The changes of the cluster that the event reports. An event without changes still has a new `resourceVersion`,
    /// from which the watch can resume.
    case changes([ClusterChange], resourceVersion: String)
    /// The server ends the watch. Code 410 means that the `resourceVersion` is too old.
    case ended(APIStatus)

    init(_ line: [UInt8], of kind: WatchedResourceKind, _ eventMapper: WatchEventMapper) throws {
        self = try line.withUnsafeBufferPointer { buffer in
            var cursor = JSONCursor(buffer)
            var type = ""
            var found: JSONCursor?
            try cursor.object { cursor, key in
                switch key {
                case "type": type = try cursor.text()
                case "object":
                    found = cursor
                    try cursor.skip()
                default: try cursor.skip()
                }
            }
            guard var object = found else { throw cursor.error("an event without an object") }
            return try WatchEvent(type, &object, of: kind, eventMapper)
        }
    }

    private init(
        _ type: String,
        _ object: inout JSONCursor,
        of kind: WatchedResourceKind,
        _ eventMapper: WatchEventMapper
    ) throws {
        if type == "ERROR" {
            self = .ended(try APIStatus(json: &object))
            return
        }
        var head = ObjectMetadata()
        var ahead = object
        try ahead.object(at: "metadata") { try head.read(&$0, annotations: .none) }
        let changes = type == "BOOKMARK" ? [] : try eventMapper.changes(of: kind.type, gone: type == "DELETED", &object)
        self = .changes(changes, resourceVersion: head.resourceVersion)
    }
}
