import ClusterModel
import KubernetesReleases
import Support

/// Gathers Kubernetes objects, in whatever packing they come, and makes a cluster of them.
struct ObjectCollector: Sendable {
    var nodes: [Node] = []
    /// When one of them has reported last.
    var lastReport: Instant?
    /// The names of all images that a node has, by node; no entry where that is not known.
    var images: [String: Set<String>] = [:]
    /// What a taken snapshot says in place of that.
    var missingImages: [String: Set<String>] = [:]
    var pods: [Pod] = []
    /// By pod, until they are put in order.
    var podOrigins: [PodSpecAtCreation] = []
    var owners = ControllerIndex()
    var budgets: [DisruptionBudget] = []
    var storage = StorageObjects()
    /// By node and driver.
    var volumeLimits: [String: [String: Int]] = [:]
    var devices = DRAObjectIndex()
    var namespaces: [String: Labels] = [:]
    /// UIDs of the namespace kube-system, which every cluster has once.
    var clusterIDs: Set<String> = []
    /// Nodes that lead, by component.
    var leaders: [String: String] = [:]
    /// Addresses and names of machines that serve the API.
    var apiHosts: Set<String> = []
    /// What the API server said of itself.
    var server: APIServerVersion?
    /// By node.
    var serverPods: [String: APIServerPod] = [:]
    /// What a taken snapshot says in place of their images.
    var snapshotServerVersions: [String: Version] = [:]
    /// By node; see ``Cluster/memberVersions``.
    var etcdVersions: [String: Version] = [:]
    var webhooks: [FailClosedWebhook] = []
    /// What services select.
    var services: [PodID: Labels] = [:]
    /// Those that can be reached from outside of the cluster.
    var externalServices: Set<PodID> = []
    /// See ``Cluster/dependents``.
    var dependents: [String: Set<String>] = [:]
    /// See ``Cluster/autoscalers``.
    var autoscalers: [WorkloadID: String] = [:]
    /// Those that limit something.
    var quotas: [PodQuota] = []
    /// Known kinds that were seen, even if their list was empty.
    var kinds: Set<String> = []
    var notes: Set<SnapshotWarning> = []
    /// Of a snapshot.
    var gaps = SnapshotCompleteness()
    /// Only a part of the cluster's pods is there.
    var hasPartialPods = false
    var evidence = PreUpgradeClusterFacts()
    /// When a taken snapshot's names were replaced.
    var namesReplacedAt: Instant?
    /// What a snapshot is made of; nil where none is being taken.
    var keptObjects: SnapshotObjects?
    private var recent: (type: ObjectType, isKnown: Bool, hasAuthor: Bool, hasAddresses: Bool) =
        (ObjectType(), false, false, false)

    /// - Parameter keepsObjects: whether a snapshot is made of what is read.
    init(keepsObjects: Bool = false) { keptObjects = keepsObjects ? SnapshotObjects() : nil }

    /// Reads one object; what is of no use here is passed over.
    mutating func read(_ type: ObjectType, _ cursor: inout JSONCursor, _ shared: ParseCache) throws {
        if type != recent.type {
            let hasAddresses = PreUpgradeClusterFacts.kindsWithAddresses.contains(type.kind)
            recent = (type, type.isKnown, !Self.kindsWithoutAuthors.contains(type.kind), hasAddresses)
            if recent.isKnown { kinds.insert(type.kind) }
        }
        let version = recent.hasAuthor ? noteVersion(type, cursor) : nil
        let start = cursor
        if recent.isKnown {
            let object = try ParsedKubernetesObject(type, &cursor, shared)
            if case .pod(let pod, _) = object, pod.isProbePod { return }
            add(object, from: start, shared)
        } else {
            if type.kind == "ConfigMap" { evidence.readConfiguration(cursor) }
            try cursor.skip()
        }
        if recent.hasAddresses { evidence.readAddresses(of: type, json: start, to: cursor.offset) }
        let pod = keptObjects == nil || type.kind != "Pod" ? nil : pods.last
        try keptObjects?.add(type, writtenAs: version, pod, start)
    }

    /// Controllers and kubelets make these, not people.
    private static let kindsWithoutAuthors: Set<String> = [
        "Pod", "ReplicaSet", "Node", "Lease", "Endpoints", "EndpointSlice", "Event", "Job",
    ]

    /// The API returns objects in a version of its own choice; which one their author uses, the last manifest tells.
    ///
    /// - Returns: that version; nil where nothing tells it.
    private mutating func noteVersion(_ type: ObjectType, _ cursor: JSONCursor) -> String? {
        let manifest = "kubectl.kubernetes.io/last-applied-configuration"
        var ahead = cursor
        var head = ObjectMetadata()
        var written = type
        tryOrLog {
            try ahead.members { cursor, key in
                switch key {
                case "metadata":
                    try head.read(&cursor, annotations: .one(manifest))
                    return false
                // A taken snapshot has this in place of the manifest.
                case "writtenAs": written.apiVersion = try cursor.text()
                default: try cursor.skip()
                }
                return true
            }
        }
        if let text = head.annotations[manifest] {
            Array(text.utf8).withUnsafeBufferPointer { buffer in
                written = tryOrLog { try ObjectType(ofObjectAt: JSONCursor(buffer)) } ?? type
            }
        }
        if written.apiVersion.isEmpty { return nil }
        let api = APIVersion(written.apiVersion, written.kind)
        if ReleaseTable.kubernetes.removal(of: api) != nil {
            let qualifiedName = head.namespace.isEmpty ? head.name : "\(head.namespace)/\(head.name)"
            evidence.writtenAPIs[api, default: []].insert("\(written.kind) \(qualifiedName)")
        }
        return written.apiVersion
    }

    private mutating func add(_ object: ParsedKubernetesObject, from start: JSONCursor, _ shared: ParseCache) {
        switch object {
        case .node(let node, let listed):
            nodes.append(node)
            images[node.name] = listed
            evidence.readAnnotations(of: node, json: start)
            lastReport = [lastReport, shared.lastReport].compactMap(\.self).max()
        case .pod(let pod, let origin):
            _ = devices.putUser(pod, origin.deviceClaims)
            pods.append(pod)
            podOrigins.append(origin)
            for kind in origin.removedVolumes { evidence.uses[kind, default: []].insert("pod \(pod.id)") }
            if pod.isMirror { evidence.readStaticPod(pod, json: start) }
            if let server = APIServerPod(pod, json: start), let node = pod.node { serverPods[node] = server }
            if let version = pod.etcdVersion(json: start), let node = pod.node { etcdVersions[node] = version }
        case .budget(let budget): budgets.append(budget)
        case .controller(let controller):
            let id = controller.workload.id
            noteDuplicate("\(id)", owners.controllers.updateValue(controller, forKey: id), controller)
            evidence.readTemplate(of: id, json: start)
        case .claim(let claim):
            let name = "PersistentVolumeClaim \(claim.id)"
            noteDuplicate(name, storage.claims.updateValue(claim, forKey: claim.id), claim)
        case .volume(let volume):
            let name = "PersistentVolume \(volume.name)"
            noteDuplicate(name, storage.volumes.updateValue(volume, forKey: volume.name), volume)
            if let host = volume.host { dependents[host, default: []].insert(name) }
            if let kind = volume.removedType { evidence.uses[kind, default: []].insert(name) }
        case .storageClass(let found):
            noteDuplicate("StorageClass \(found.name)", storage.classes.updateValue(found, forKey: found.name), found)
        case .storageDriver(let driver):
            if driver.reportsCapacity { storage.capacityReportingDrivers.insert(driver.name) }
            storage.attachingDrivers[driver.name] = driver.attaches
        case .storagePool(let pool): storage.pools[pool.id] = pool
        case .revision(let revision): owners.revisions[revision.id] = revision.template
        case .volumeLimits(let limits):
            volumeLimits[limits.node] = limits.counts
            storage.driverTopologyKeys.formUnion(limits.topologyKeys)
        case .podGroup(let group): owners.put(group, gone: false)
        case .device(let object): devices.put(object, gone: false)
        case .namespace(let name, let labels, let uid):
            namespaces[name] = labels
            if name == "kube-system", !uid.isEmpty { clusterIDs.insert(uid) }
        case .lease(let lease):
            if lease.isElection { leaders[lease.id.name] = lease.node }
            if let host = lease.apiHost { apiHosts.insert(host) }
        case .apiHosts(let service): apiHosts.formUnion(service.hosts)
        case .webhooks(_, let found): webhooks += found
        case .service(let service):
            services[service.id] = service.labels
            if service.isExternal { externalServices.insert(service.id) }
            for host in service.externalIPs { dependents[host, default: []].insert("Service \(service.id)") }
        case .recommendation(let recommendation): owners.put(recommendation)
        case .autoscaler(let autoscaler): autoscalers[autoscaler.workload] = autoscaler.name
        case .quota(let quota): if quota.mayRefusePods { quotas.append(quota) }
        }
    }

    private mutating func noteDuplicate<Object: Equatable>(_ name: String, _ earlier: Object?, _ object: Object) {
        if let earlier, earlier != object { notes.insert(.duplicate(object: name)) }
    }

    mutating func merge(_ other: ObjectCollector) {
        nodes += other.nodes
        lastReport = [lastReport, other.lastReport].compactMap(\.self).max()
        images.merge(other.images) { _, last in last }
        missingImages.merge(other.missingImages) { _, last in last }
        pods += other.pods
        podOrigins += other.podOrigins
        budgets += other.budgets
        owners.merge(other.owners)
        volumeLimits.merge(other.volumeLimits) { _, last in last }
        devices.merge(other.devices)
        storage.claims.merge(other.storage.claims) { _, last in last }
        storage.volumes.merge(other.storage.volumes) { _, last in last }
        storage.classes.merge(other.storage.classes) { _, last in last }
        storage.driverTopologyKeys.formUnion(other.storage.driverTopologyKeys)
        storage.capacityReportingDrivers.formUnion(other.storage.capacityReportingDrivers)
        storage.attachingDrivers.merge(other.storage.attachingDrivers) { _, last in last }
        storage.pools.merge(other.storage.pools) { _, last in last }
        namespaces.merge(other.namespaces) { _, last in last }
        clusterIDs.formUnion(other.clusterIDs)
        leaders.merge(other.leaders) { _, last in last }
        apiHosts.formUnion(other.apiHosts)
        server = other.server ?? server
        serverPods.merge(other.serverPods) { _, last in last }
        snapshotServerVersions.merge(other.snapshotServerVersions) { _, last in last }
        etcdVersions.merge(other.etcdVersions) { _, last in last }
        webhooks += other.webhooks
        services.merge(other.services) { _, last in last }
        externalServices.formUnion(other.externalServices)
        dependents.merge(other.dependents) { $0.union($1) }
        autoscalers.merge(other.autoscalers) { $1 }
        quotas += other.quotas
        kinds.formUnion(other.kinds)
        notes.formUnion(other.notes)
        evidence.merge(other.evidence)
        namesReplacedAt = other.namesReplacedAt ?? namesReplacedAt
        if let more = other.keptObjects { keptObjects?.merge(more) }
    }
}
