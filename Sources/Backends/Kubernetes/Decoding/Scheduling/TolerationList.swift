import ClusterModel

/// A pod's tolerations.
struct TolerationList {
    var items: [Toleration] = []
    /// Fields and operators that nobody here knows.
    var unknown: [String] = []

    init(json cursor: inout JSONCursor) throws {
        try cursor.array { items.append(try Toleration(json: &$0, &unknown)) }
    }
}
