import ClusterModel

/// The annotations that rules read; all others stay where they are, for they may hold whole manifests.
enum KeptAnnotations {
    static func contain(_ key: String) -> Bool {
        values.contains(key) || marks.contains(key) || key == NodeLock.annotation || key.hasPrefix("vpa")
            || ForeignWork.reads(annotation: key)
    }

    /// What a rule needs of the value: of a mark nothing, of a lock the nodes.
    static func value(_ text: String, of key: String) -> String {
        if marks.contains(key) || key.hasPrefix("vpa") { return "" }
        guard key == NodeLock.annotation else { return text }
        return lock(on: NodeLock.nodes(in: text))
    }

    static func lock(on nodes: [String]) -> String {
        "{\"locks\":[\(nodes.map { "{\"nodeID\":\(quoted($0))}" }.joined(separator: ","))]}"
    }

    private static let values: Set<String> = Set(
        Pod.Veto.allCases.map(\.rawValue) + PodReading.groupAnnotations
            + [
                Workload.moveAnnotation, Hold.annotation, Node.cordonOwnerAnnotation, Node.machineAnnotation,
                StorageClass.defaultAnnotation, JobRules.failuresAnnotation,
            ]
    )

    /// It matters that they are there, not what they say.
    private static let marks: Set<String> = Set(
        [Pod.mirrorAnnotation, Node.scaleDownAnnotation, Claim.boundAnnotation] + Controller.syncAnnotations
    )
}
