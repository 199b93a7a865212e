import ClusterModel

/// Determines from `metadata.managedFields` whether Evenkeel or another client has cordoned a node.
///
/// Evenkeel records its cordon in a node annotation. The annotation alone is not reliable, because `kubectl uncordon`
/// does not remove it. But Evenkeel sets the annotation and `spec.unschedulable` in one request, so one `managedFields`
/// entry has both fields. After a later `kubectl cordon`, `spec.unschedulable` is in a different entry.
struct CordonOwnership {
    private var isKnown = false
    private var isOurs = false

    /// True if another client has cordoned the node. Evenkeel's annotation about who cordoned the node is then
    /// outdated. False if the node has no `managedFields`, as in snapshots and in the output of `kubectl get`.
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
