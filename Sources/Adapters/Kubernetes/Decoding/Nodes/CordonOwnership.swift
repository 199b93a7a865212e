import ClusterModel

/// Finds out from `managedFields` whether Evenkeel or another client has cordoned a node.
///
/// Evenkeel's annotation alone is no proof, because `kubectl uncordon` does not remove it. So one `managedFields` entry
/// must own both the annotation and `spec.unschedulable`.
struct CordonOwnership {
    private var isKnown = false
    private var isOurs = false

    /// True if another client has cordoned the node. False if the node has no `managedFields`, as in snapshots.
    var isExternalCordon: Bool { isKnown && !isOurs }

    /// Reads from a node's `managedFields` which client has cordoned the node.
    ///
    /// - Parameter cursor: a cursor at the node's `metadata`.
    init(metadata cursor: JSONCursor) throws {
        var cursor = cursor
        try cursor.object(at: "managedFields") { try $0.array { try readEntry(&$0) } }
    }

    private mutating func readEntry(_ cursor: inout JSONCursor) throws {
        var (hasCordon, hasOwner) = (false, false)
        try cursor.object(at: "fieldsV1") { cursor in
            try cursor.object { cursor, key in
                if key.is("f:spec") {
                    hasCordon = try cursor.hasKey("f:unschedulable")
                } else if key.is("f:metadata") {
                    try cursor.object(at: "f:annotations") {
                        hasOwner = try $0.hasKey("f:" + Node.cordonOwnerAnnotation)
                    }
                } else {
                    try cursor.skip()
                }
            }
        }
        isKnown = isKnown || hasCordon
        isOurs = isOurs || hasCordon && hasOwner
    }
}

extension JSONCursor {
    /// Skips an object, and returns true if it has this key.
    fileprivate mutating func hasKey(_ name: String) throws -> Bool {
        var isFound = false
        try object { cursor, key in
            isFound = isFound || key.is(name)
            try cursor.skip()
        }
        return isFound
    }
}
