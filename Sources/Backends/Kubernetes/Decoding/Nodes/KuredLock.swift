import Support

/// Parses the lock of kured, the reboot daemon. An annotation on its DaemonSet names the nodes that may reboot now.
enum KuredLock {
    static let annotation = "weave.works/kured-node-lock"

    /// Parses `{"nodeID": …}` for one node, or a list of these under `locks`. Returns no nodes for any other text.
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
