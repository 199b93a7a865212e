import ClusterModel

/// Whose cordon a node has, by the API server's record of who wrote which field last (`metadata.managedFields`).
///
/// Our cordon and the annotation with its owner are written by one request, so one entry has both fields. `kubectl uncordon`
/// leaves the annotation, and the next `kubectl cordon` has an entry of its own.
struct CordonFieldManagers {
    private var isKnown = false
    private var isOurs = false

    /// The annotation is left over from an earlier cordon. False where nobody says who wrote the present one: the record is
    /// left out of snapshots, and of what `kubectl get` shows.
    var isExternalCordon: Bool { isKnown && !isOurs }

    /// - Parameter metadata: stands at a node's metadata.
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
    /// Passes over an object and says whether it has this key.
    fileprivate mutating func hasKey(_ name: String) throws -> Bool {
        var isFound = false
        try object { cursor, key in
            isFound = isFound || key.is(name)
            try cursor.skip()
        }
        return isFound
    }
}
