import ClusterModel

/// A pod's tolerations.
struct TolerationList {
    var items: [Toleration] = []
    /// The names of the fields and toleration operators (values of `operator`) that Evenkeel does not know.
    var unknownFields: [String] = []

    init(json cursor: inout JSONCursor) throws {
        try cursor.array { items.append(try Toleration(json: &$0, &unknownFields)) }
    }
}
