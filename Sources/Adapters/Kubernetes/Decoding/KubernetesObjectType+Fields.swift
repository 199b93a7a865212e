extension KubernetesObjectType {
    /// Each of these fields occurs in only one object kind. The first match in this list decides an object's kind.
    private static let identifyingFields = [
        ("spec.containers", "Pod"), ("status.nodeInfo", "Node"), ("status.allocatable", "Node"),
        ("status.disruptionsAllowed", "PodDisruptionBudget"), ("spec.minAvailable", "PodDisruptionBudget"),
        ("spec.maxUnavailable", "PodDisruptionBudget"), ("spec.serviceName", "StatefulSet"),
        ("status.desiredNumberScheduled", "DaemonSet"), ("spec.backoffLimit", "Job"), ("spec.strategy", "Deployment"),
        ("status.fullyLabeledReplicas", "ReplicaSet"), ("spec.persistentVolumeReclaimPolicy", "PersistentVolume"),
        ("spec.accessModes", "PersistentVolumeClaim"), ("provisioner", "StorageClass"), ("spec.drivers", "CSINode"),
        ("spec.holderIdentity", "Lease"), ("spec.clusterIP", "Service"), ("spec.finalizers", "Namespace"),
    ]

    /// Infers the kind of an object from its fields. Client libraries and support tools often write objects without
    /// `kind`. Nil if no field identifies the kind.
    init?(byFieldsOfObjectAt cursor: JSONCursor) throws {
        var ahead = cursor
        guard try ahead.peek() == .object else { return nil }
        var fields: Set<String> = []
        try ahead.object { cursor, key in
            let name = key.text
            fields.insert(name)
            guard name == "spec" || name == "status", try cursor.peek() == .object else { return try cursor.skip() }
            try cursor.object { cursor, key in
                fields.insert("\(name).\(key.text)")
                try cursor.skip()
            }
        }
        guard fields.contains("metadata"), let found = Self.identifyingFields.first(where: { fields.contains($0.0) })
        else {
            return nil
        }
        self.init(kind: found.1)
    }
}
