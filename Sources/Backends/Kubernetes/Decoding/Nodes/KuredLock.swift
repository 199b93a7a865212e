import Support

/// The lock of kured, which reboots nodes: an annotation of its DaemonSet says whose turn it is.
enum KuredLock {
    static let annotation = "weave.works/kured-node-lock"

    /// `{"nodeID": …}` for one node, or several of them under `locks`; nothing where it reads otherwise.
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
