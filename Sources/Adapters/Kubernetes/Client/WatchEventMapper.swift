import BackendAPI
import ClusterModel
import Synchronization

/// Maps watch events to `ClusterChange` values. Joins related objects: pods with their owners, and claims with their
/// volumes.
final class WatchEventMapper: Sendable {
    /// A pod as it was parsed, without the fields that are derived from its controller.
    typealias ParsedPod = (pod: Pod, make: PartiallyParsedPodSpec)

    struct WatchedObjectCache {
        var owners: WorkloadControllerIndex
        /// Evenkeel does not read Argo Rollouts and similar custom objects. It computes their state from these
        /// ReplicaSets.
        var replicaSetsByRollout: [WorkloadID: [WorkloadID: Workload]]
        var storage: PersistentVolumeIndex
        var devices: DRAObjectIndex
        let images: ImagesWithPullPolicyNever
        /// The counts of Dynamic Resource Allocation (DRA) devices that the watch last reported.
        var deviceCounts: DRADeviceInventory
        var nodesWithVolumeLimits: Set<String>
        var leaders: [String: String]
        /// The pods, by namespace and then by name.
        var pods: [String: [String: ParsedPod]]
        var nodes: Set<String>
        var budgets: Set<BudgetID>
        var namespaces: Set<String>
        /// The version of each API server, by node name. `--emulated-version` takes precedence over the server's own
        /// version.
        var apiServerVersions: [String: Version]
    }

    private let known: Mutex<WatchedObjectCache>
    private let emitLock = Mutex(())
    private let writeGuard: LeaseWriteGuard?
    private let watched: WatchedNodesAndProbePods?

    /// Starts from the listed objects in `collector`. The mapper tells `writeGuard` when the Lease holder changes.
    init(
        _ collector: KubernetesObjectCollector,
        writeGuard: LeaseWriteGuard? = nil,
        watched: WatchedNodesAndProbePods? = nil
    ) {
        (self.writeGuard, self.watched) = (writeGuard, watched)
        let owners = collector.ownersWithNodeFeatures
        known = Mutex(
            WatchedObjectCache(
                owners: owners,
                replicaSetsByRollout: owners.replicaSetsByRollout,
                storage: collector.storage,
                devices: collector.devices,
                images: collector.unpulledImages,
                deviceCounts: DRADeviceAccounting.devices(collector.devices),
                nodesWithVolumeLimits: Set(collector.volumeLimits.keys),
                leaders: collector.leaderNodes,
                pods: zip(collector.pods, collector.podSpecsAtCreation).reduce(into: [:]) { pods, read in
                    pods[read.0.id.namespace, default: [:]][read.0.id.name] = read
                },
                nodes: Set(collector.nodes.map(\.name)),
                budgets: Set(collector.budgets.map(\.id)),
                namespaces: Set(collector.namespaces.keys),
                apiServerVersions: collector.serverPods.compactMapValues { $0.effectiveVersion(nil) }
            )
        )
    }

    /// Runs `body` under a lock, so that only one watch at a time emits changes.
    ///
    /// The watch of a controller, such as a ReplicaSet, emits pods from the cache. Without the lock, an old copy of a
    /// pod could arrive after the new one.
    func serialized<Value: Sendable>(_ body: () throws -> Value) rethrows -> Value {
        try emitLock.withLock { _ in try body() }
    }

    /// Returns the changes after one kind was listed again: all listed objects, and the deletions since the last known
    /// state.
    func changes(relisting type: KubernetesObjectType, _ listed: KubernetesObjectCollector) -> [ClusterChange] {
        known.withLock { $0.changes(relisting: type, listed) }
    }

    /// Returns the cluster changes that follow from a watch event for one object. Empty if Evenkeel does not need the
    /// object.
    func changes(of type: KubernetesObjectType, gone: Bool, _ cursor: inout JSONCursor) throws -> [ClusterChange] {
        let start = cursor
        let object = try ParsedKubernetesObject(type, &cursor, JSONParseCache())
        var again = start
        if case .pod(let pod, _) = object, pod.isProbePod {
            try watched?.record(WatchedNodesAndProbePods.ProbePod(json: &again), gone: gone)
            return []
        }
        if case .node = object { try watched?.record(WatchedNodesAndProbePods.WatchedNode(json: &again), gone: gone) }
        let servers = gone ? [:] : object.apiServerPodsByNode(from: start)
        if case .lease(let lease) = object, lease.isEvenkeelLock {
            writeGuard?.recordWatchedHolder(gone ? "" : lease.holder)
        }
        return known.withLock { $0.changes(by: object, gone: gone) + $0.changes(by: servers) }
    }
}

extension ParsedKubernetesObject {
    /// If this object is an API server pod, returns it under its node's name. Otherwise empty.
    ///
    /// - Parameter start: a cursor at the start of the object's JSON.
    fileprivate func apiServerPodsByNode(from start: JSONCursor) -> [String: APIServerPod] {
        guard case .pod(let pod, _) = self, let node = pod.node, let server = APIServerPod(pod, json: start) else {
            return [:]
        }
        return [node: server]
    }
}

extension WatchEventMapper.WatchedObjectCache {
    mutating func changes(by object: ParsedKubernetesObject, gone: Bool) -> [ClusterChange] {
        switch object {
        case .node(var node, let listed):
            nodes.setMembership(node.name, !gone)
            node.missingImages = images.missing(among: listed)
            return [gone ? .nodeGone(node.name) : .node(node)]
        case .pod(let pod, let make):
            pods[pod.id.namespace, default: [:]][pod.id.name] = gone ? nil : (pod, make)
            let claimed = devices.recordClaims(pod, make.deviceClaims, gone: gone) ? recountDevices() : []
            return [gone ? .podGone(pod.id, uid: pod.uid) : .pod(withOwnerInfo((pod, make)))] + claimed
        case .budget(let budget):
            budgets.setMembership(budget.id, !gone)
            return [gone ? .budgetGone(budget.id) : .budget(budget)]
        case .namespace(let name, let labels, _):
            namespaces.setMembership(name, !gone)
            return [gone ? .namespaceGone(name) : .namespace(name, labels: labels)]
        case .controller(let controller): return changes(by: controller.restarted(by: owners.jobSets), gone: gone)
        case .revision(let revision):
            owners.revisions[revision.id] = gone ? nil : revision.template
            return []
        case .podGroup(let group):
            owners.put(group, gone: gone)
            return []
        case .volumeLimits(let limits):
            nodesWithVolumeLimits.setMembership(limits.node, !gone)
            return [.volumeLimits(node: limits.node, gone ? [:] : limits.limitsByDriver)]
        case .device(let object):
            devices.put(object, gone: gone)
            return recountDevices()
        case .claim(let claim):
            storage.claims[claim.id] = gone ? nil : claim
            return [gone ? .volumeGone(claim.id) : .volume(storage.volume(claim))]
        case .volume(let volume):
            storage.volumes[volume.name] = gone ? nil : volume
            return storage.claims(on: volume.name).map { .volume(storage.volume($0)) }
        case .storageClass(let storageClass):
            storage.classes[storageClass.name] = gone ? nil : storageClass
            return storage.unboundClaims.map { .volume(storage.volume($0)) }
        case .lease(let lease): return changes(by: lease, gone: gone)
        case .apiHosts, .webhooks, .service, .ingress, .quota, .storageDriver, .storagePool, .recommendation,
            .autoscaler, .jobSet, .virtualMachine, .nodePolicy, .attachment:
            return []
        }
    }

    private func withOwnerInfo(_ read: WatchEventMapper.ParsedPod) -> Pod {
        var pod = read.pod
        owners.resolveWorkload(&pod, read.make)
        owners.predictReplacement(&pod, containersAtCreation: read.make.containers)
        return pod
    }

    /// Returns the changes after a controller, such as a Deployment, has changed. Includes its pods, because their
    /// workload and replacement depend on the controller.
    private mutating func changes(by controller: WorkloadController, gone: Bool) -> [ClusterChange] {
        let (id, workload) = (controller.workload.id, controller.workload(under: owners.startFirst))
        let (earlier, present) = (owners.controllers[id], gone ? nil : controller)
        let own = earlier == present ? [] : pods(under: id)
        let before = own.map(withOwnerInfo)
        owners.controllers[id] = present
        var reported: [ClusterChange] = []
        if let earlier, earlier.parent != controller.parent {
            reported = earlier.parent.map { changes(of: $0, by: earlier.workload, gone: true) } ?? [.workloadGone(id)]
        }
        let alone: ClusterChange = gone ? .workloadGone(id) : .workload(workload)
        reported += controller.parent.map { changes(of: $0, by: controller.workload, gone: gone) } ?? [alone]
        return reported + zip(own.map(withOwnerInfo), before).filter { $0 != $1 }.map { .pod($0.0) }
    }

    /// The pods that the controller owns directly or through another controller, sorted by name.
    private func pods(under id: WorkloadID) -> [WatchEventMapper.ParsedPod] {
        pods[id.namespace, default: [:]].values.filter { read in
            guard let owner = read.pod.owner else { return false }
            let ownerID = WorkloadID(kind: owner.kind, namespace: id.namespace, name: owner.name)
            // If the pod's ReplicaSet is still unknown, decide by name: `web-5d8f` belongs to the Deployment `web`.
            return ownerID == id || owners.controllers[ownerID].map { $0.parent == id } ?? owner.name.hasPrefix(id.name)
        }.sorted { $0.pod.id.name < $1.pod.id.name }
    }

    /// Recomputes an Argo Rollout, or a similar custom workload, after one of its ReplicaSets has changed.
    private mutating func changes(of whole: WorkloadID, by part: Workload, gone: Bool) -> [ClusterChange] {
        guard whole.usesReplicaSets else { return [] }
        var parts = replicaSetsByRollout[whole, default: [:]]
        parts[part.id] = gone ? nil : part
        replicaSetsByRollout[whole] = parts.isEmpty ? nil : parts
        return [parts.isEmpty ? .workloadGone(whole) : .workload(Workload(id: whole, parts: parts.values))]
    }

    /// Counts the Dynamic Resource Allocation (DRA) devices again, and emits a change only if the counts differ.
    /// ResourceClaims change with every pod, but the counts rarely do.
    mutating func recountDevices() -> [ClusterChange] {
        let counted = DRADeviceAccounting.devices(devices)
        defer { self.deviceCounts = counted }
        return counted == self.deviceCounts ? [] : [.devices(counted)]
    }

    /// Returns a change for each API server whose version has changed. During an upgrade, the versions change one
    /// server at a time.
    mutating func changes(by pods: [String: APIServerPod]) -> [ClusterChange] {
        let reported = pods.compactMapValues { $0.effectiveVersion(nil) }.filter {
            apiServerVersions[$0.key] != $0.value
        }
        apiServerVersions.merge(reported) { $1 }
        return reported.sorted { $0.key < $1.key }.map { .effectiveServerVersion(node: $0.key, $0.value) }
    }

    /// Returns a change only if the leaders now run on different nodes. Most events of a leader election Lease are just
    /// renewals.
    private mutating func changes(by lease: LeaderLease, gone: Bool) -> [ClusterChange] {
        guard lease.isElection || leaders[lease.id.name] != nil else { return [] }
        var after = leaders
        after[lease.id.name] = gone ? nil : lease.node
        return changes(of: after)
    }

    mutating func changes(of after: [String: String]) -> [ClusterChange] {
        defer { leaders = after }
        return Set(leaders.values) == Set(after.values) ? [] : [.leaders(Set(after.values))]
    }
}

extension Set {
    fileprivate mutating func setMembership(_ element: Element, _ isMember: Bool) {
        if isMember { insert(element) } else { remove(element) }
    }
}
