import ClusterModel

extension WatchEventMapper.WatchedObjectCache {
    mutating func changes(relisting type: KubernetesObjectType, _ listed: KubernetesObjectCollector) -> [ClusterChange]
    {
        switch type.kind {
        case "Lease": return changes(of: listed.leaderNodes)
        case "CSINode": return changes(of: listed.volumeLimits)
        case "ResourceClaim", "ResourceClaimTemplate", "ResourceSlice", "DeviceClass", "DeviceTaintRule":
            devices.replace(type.kind, by: listed.devices)
            return recountDevices()
        case "ControllerRevision", "PodGroup":
            owners.merge(listed.owners)
            return []
        default: break
        }
        // Report deletions first: a new pod might already have the name of a deleted pod.
        let deleted = deletions(of: type, unlike: listed)
        return deleted + listed.objects.flatMap { changes(by: $0, gone: false) }
            + changes(by: listed.serverPods)
    }

    private mutating func changes(of limits: [String: [String: Int]]) -> [ClusterChange] {
        let gone = nodesWithVolumeLimits.subtracting(limits.keys)
        nodesWithVolumeLimits = Set(limits.keys)
        return gone.sorted().map { .volumeLimits(node: $0, [:]) }
            + limits.sorted { $0.key < $1.key }.map { .volumeLimits(node: $0.key, $0.value) }
    }

    private mutating func deletions(
        of type: KubernetesObjectType,
        unlike listed: KubernetesObjectCollector
    ) -> [ClusterChange] {
        switch type.kind {
        case "Pod":
            let present = Dictionary(listed.pods.map { ($0.id, $0.uid) }, uniquingKeysWith: { _, last in last })
            let gone = pods.values.flatMap(\.values).map(\.pod).filter { present[$0.id] != $0.uid }
            for id in gone.map(\.id) {
                pods[id.namespace]?[id.name] = nil
                devices.removeUser(id)
            }
            return gone.sorted { $0.id < $1.id }.map { .podGone($0.id, uid: $0.uid) } + recountDevices()
        case "Node":
            let gone = nodes.subtracting(listed.nodes.map(\.name))
            nodes.subtract(gone)
            return gone.sorted().map { .nodeGone($0) }
        case "PodDisruptionBudget":
            let gone = budgets.subtracting(listed.budgets.map(\.id))
            budgets.subtract(gone)
            return gone.sorted().map { .budgetGone($0) }
        case "Namespace":
            let gone = namespaces.subtracting(listed.namespaces.keys)
            namespaces.subtract(gone)
            return gone.sorted().map { .namespaceGone($0) }
        default: return deletedObjects(of: type, unlike: listed).flatMap { changes(by: $0, gone: true) }
        }
    }

    /// Returns the objects that were deleted: they were known before, but are missing from the new list. Covers
    /// PersistentVolumeClaims, PersistentVolumes, StorageClasses and workload controllers.
    private func deletedObjects(
        of type: KubernetesObjectType,
        unlike listed: KubernetesObjectCollector
    ) -> [ParsedKubernetesObject] {
        switch type.kind {
        case "PersistentVolumeClaim":
            storage.claims.values.filter { listed.storage.claims[$0.id] == nil }.map { .claim($0) }
        case "PersistentVolume":
            storage.volumes.values.filter { listed.storage.volumes[$0.name] == nil }.map { .volume($0) }
        case "StorageClass":
            storage.classes.values.filter { listed.storage.classes[$0.name] == nil }.map { .storageClass($0) }
        default:
            owners.controllers.values.filter { controller in
                controller.workload.id.kind == type.kind && listed.owners.controllers[controller.workload.id] == nil
            }.map { .controller($0) }
        }
    }
}

extension KubernetesObjectCollector {
    /// The listed objects, such as nodes, pods and PDBs. Each needs its own `ClusterChange`.
    fileprivate var objects: [ParsedKubernetesObject] {
        let workloads = owners.controllers.values.map { ParsedKubernetesObject.controller($0) }
        let claims = storage.claims.values.map { ParsedKubernetesObject.claim($0) }
        let volumes = storage.volumes.values.map { ParsedKubernetesObject.volume($0) }
        let classes = storage.classes.values.map { ParsedKubernetesObject.storageClass($0) }
        let machines = nodes.map { ParsedKubernetesObject.node($0, images: imagesByNode[$0.name]) }
        return machines + zip(pods, podSpecsAtCreation).map { .pod($0, $1) } + budgets.map { .budget($0) } + workloads
            + claims
            + volumes + classes + namespaces.map { .namespace($0.key, labels: $0.value, uid: "") }
    }
}
