import ClusterModel

/// A HorizontalPodAutoscaler. The autoscaler sets its workload's replica count, and reverts other changes to it.
struct HorizontalPodAutoscaler: Hashable {
    var name = ""
    var workload = WorkloadID(kind: "", namespace: "", name: "")

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var (head, target) = (ObjectMetadata(), [String: String]())
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": try cursor.object(at: "scaleTargetRef") { target = try $0.map() }
            default: try cursor.skip()
            }
        }
        name = head.name
        workload = WorkloadID(
            kind: target["kind"] ?? "",
            namespace: head.namespaceOrDefault,
            name: target["name"] ?? ""
        )
    }
}
