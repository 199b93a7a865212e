import Support

/// Parses the lock of kured, the reboot daemon. The lock is an annotation on kured's DaemonSet. The annotation names
/// the nodes that may reboot now.
enum KuredLock {
    static let annotation = "weave.works/kured-node-lock"

    /// Returns the nodes that kured's lock annotation names. The text is `{"nodeID": …}` for one node, or has a list of
    /// such objects under `locks`. Empty for any other text.
    static func nodes(in text: String) -> [String] {
        var nodes: [String] = []
        tryOrLog {
            try Array(text.utf8).withUnsafeBufferPointer { buffer in
                var cursor = JSONCursor(buffer)
                try cursor.object { cursor, key in
                    switch key {
                    case "nodeID": nodes.append(try cursor.text())
                    case "locks": try cursor.array { if let node = try $0.map()["nodeID"] { nodes.append(node) } }
                    default: try cursor.skip()
                    }
                }
            }
        }
        return nodes
    }
}
