import ClusterModel

/// The annotations that rules read; all others stay where they are, for they may hold whole manifests.
enum AnnotationAllowlist {
    static func contains(_ key: String) -> Bool {
        keysWithValues.contains(key) || presenceOnlyKeys.contains(key) || key == KuredLock.annotation
            || key.hasPrefix("vpa")
            || ExternalMaintenance.reads(annotation: key)
    }

    /// What a rule needs of the value: of a mark nothing, of a lock the nodes.
    static func value(_ text: String, of key: String) -> String {
        if presenceOnlyKeys.contains(key) || key.hasPrefix("vpa") { return "" }
        guard key == KuredLock.annotation else { return text }
        return lock(on: KuredLock.nodes(in: text))
    }

    static func lock(on nodes: [String]) -> String {
        "{\"locks\":[\(nodes.map { "{\"nodeID\":\(quoted($0))}" }.joined(separator: ","))]}"
    }

    private static let keysWithValues: Set<String> = Set(
        Pod.DoNotEvictAnnotation.allCases.map(\.rawValue) + ParsedPodSpec.groupAnnotations
            + [
                Workload.moveAnnotation, MaintenanceHold.annotation, Node.cordonOwnerAnnotation, Node.machineAnnotation,
                StorageClass.defaultAnnotation, JobFailureRules.failuresAnnotation,
            ]
    )

    /// It matters that they are there, not what they say.
    private static let presenceOnlyKeys: Set<String> = Set(
        [Pod.mirrorAnnotation, Node.scaleDownAnnotation, PersistentVolumeClaim.boundAnnotation]
            + WorkloadController.syncAnnotations
    )
}
