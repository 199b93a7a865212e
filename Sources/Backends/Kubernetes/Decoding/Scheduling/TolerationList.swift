import ClusterModel

/// A pod's tolerations.
struct TolerationList {
    var items: [Toleration] = []
    /// The names of unknown fields and operators.
    var unknown: [String] = []

    init(json cursor: inout JSONCursor) throws {
        try cursor.array { items.append(try Toleration(json: &$0, &unknown)) }
    }
}
