import ClusterModel

extension StatefulSetRevisions {
    mutating func readStrategy(_ cursor: inout JSONCursor) throws {
        var isOnDelete = false
        try cursor.object { cursor, key in
            switch key {
            case "type": isOnDelete = try cursor.text() == "OnDelete"
            case "rollingUpdate": try cursor.object(at: "partition") { partition = try $0.integer() }
            default: try cursor.skip()
            }
        }
        if isOnDelete { partition = nil }
    }

    mutating func readStatus(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "currentRevision": current = try cursor.text()
            case "updateRevision": newest = try cursor.text()
            default: try cursor.skip()
            }
        }
    }
}
