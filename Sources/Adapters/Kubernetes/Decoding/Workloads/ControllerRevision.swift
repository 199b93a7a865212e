import ClusterModel

/// A ControllerRevision of a StatefulSet: its current or an earlier pod template.
struct ControllerRevision: Hashable {
    var id = PodID(namespace: "", name: "")
    /// The pod template that the ControllerRevision stores. Nil if the revision does not belong to a StatefulSet.
    var template: PodTemplate?

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        var data: JSONCursor?
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "data":
                data = cursor
                try cursor.skip()
            default: try cursor.skip()
            }
        }
        id = head.id
        guard head.owner?.kind == "StatefulSet", var data else { return }
        try data.object(at: "spec") { spec in
            try spec.object(at: "template") { template = try PodTemplate(json: &$0, shared) }
        }
    }
}
