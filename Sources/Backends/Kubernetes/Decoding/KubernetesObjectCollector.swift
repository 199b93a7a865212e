import ClusterModel
import KubernetesReleases
import Support

/// Collects Kubernetes objects from lists, files or single documents, and builds a `Cluster` from them.
struct KubernetesObjectCollector: Sendable {
    var nodes: [Node] = []
    /// The most recent heartbeat of any node.
    var lastReport: Instant?
    /// The names of each node's images. A node has no entry if its images are unknown.
    var images: [String: Set<String>] = [:]
    /// The missing images of each node. An image is missing if a pod uses it with `imagePullPolicy: Never`, but the
    /// node does not have it. An Evenkeel snapshot stores only these names, instead of the full lists in the property
    /// `images`.
    var missingImages: [String: Set<String>] = [:]
    var pods: [Pod] = []
    /// The spec of each collected pod at the time of its creation, such as its containers. This array has the same
    /// order as the array of pods, but only until the pods are sorted.
    var podOrigins: [PodSpecAtCreation] = []
    var owners = WorkloadControllerIndex()
    var budgets: [DisruptionBudget] = []
    var storage = PersistentVolumeIndex()
    /// The maximum number of attached volumes, by node and CSI driver.
    var volumeLimits: [String: [String: Int]] = [:]
    var devices = DRAObjectIndex()
    var namespaces: [String: Labels] = [:]
    /// The UIDs of all `kube-system` namespaces in the input. Each cluster has exactly one, so several UIDs mean that
    /// the input mixes clusters.
    var clusterIDs: Set<String> = []
    /// For each component with leader election, such as the scheduler: the node on which its leader runs.
    var leaders: [String: String] = [:]
    /// The addresses and host names of the API servers.
    var apiHosts: Set<String> = []
    /// The version that the API server reported.
    var server: APIServerVersion?
    /// The API server pods, by node.
    var serverPods: [String: APIServerPod] = [:]
    /// The version of the API server on each node, read from an Evenkeel snapshot. Normally the version comes from the
    /// image of the server's pod, but a snapshot omits those images.
    var snapshotServerVersions: [String: Version] = [:]
    /// The etcd version, by node.
    var etcdVersions: [String: Version] = [:]
    var webhooks: [FailClosedWebhook] = []
    /// The selector of each Service.
    var services: [PodID: Labels] = [:]
    /// The Services that are reachable from outside the cluster.
    var externalServices: Set<PodID> = []
    /// For each host name or address: the Services and PersistentVolumes that refer to that host.
    var dependents: [String: Set<String>] = [:]
    /// The name of each workload's HorizontalPodAutoscaler.
    var autoscalers: [WorkloadID: String] = [:]
    /// The ResourceQuotas that can reject pods.
    var quotas: [PodResourceQuota] = []
    /// The supported object kinds that occur in the input. A kind is included even if the input has only an empty list
    /// of that kind.
    var kinds: Set<String> = []
    var notes: Set<SnapshotWarning> = []
    /// Signs that the snapshot file is incomplete.
    var gaps = SignsOfIncompleteSnapshot()
    /// True if the input contains only some of the cluster's pods.
    var hasPartialPods = false
    var evidence = PreUpgradeClusterFacts()
    /// The time when the snapshot's names were anonymized.
    var namesReplacedAt: Instant?
    /// The objects to write to a snapshot. Nil if no snapshot is being taken.
    var keptObjects: SnapshotObjectsJSON?
    private var recent: (type: KubernetesObjectType, isKnown: Bool, hasAuthor: Bool, hasAddresses: Bool) =
        (KubernetesObjectType(), false, false, false)

    /// Creates an empty collector.
    ///
    /// - Parameter keepsObjects: true to also keep the JSON of the objects, for writing a snapshot file.
    init(keepsObjects: Bool = false) { keptObjects = keepsObjects ? SnapshotObjectsJSON() : nil }

    /// Reads one object, and skips it if its kind is not needed.
    mutating func read(_ type: KubernetesObjectType, _ cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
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

    /// Controllers and kubelets create these kinds, so they have no manifest from a user.
    private static let kindsWithoutAuthors: Set<String> = [
        "Pod", "ReplicaSet", "Node", "Lease", "Endpoints", "EndpointSlice", "Event", "Job",
    ]

    /// Finds the API version that the user wrote in the object's manifest. Records that version if some Kubernetes
    /// release removes it. The version comes from the `last-applied-configuration` annotation. The object's own
    /// `apiVersion` may differ, because the API server converts objects.
    ///
    /// - Returns: the API version of the user's manifest, or nil if it is unknown.
    private mutating func noteVersion(_ type: KubernetesObjectType, _ cursor: JSONCursor) -> String? {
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
                // An Evenkeel snapshot omits the `last-applied-configuration` annotation, and stores only the
                // manifest's API version in this field.
                case "writtenAs": written.apiVersion = try cursor.text()
                default: try cursor.skip()
                }
                return true
            }
        }
        if let text = head.annotations[manifest] {
            Array(text.utf8).withUnsafeBufferPointer { buffer in
                written = tryOrLog { try KubernetesObjectType(ofObjectAt: JSONCursor(buffer)) } ?? type
            }
        }
        if written.apiVersion.isEmpty { return nil }
        let api = GroupVersionKind(written.apiVersion, written.kind)
        if ReleaseChangeTable.kubernetes.removal(of: api) != nil {
            let qualifiedName = head.namespace.isEmpty ? head.name : "\(head.namespace)/\(head.name)"
            evidence.writtenAPIs[api, default: []].insert("\(written.kind) \(qualifiedName)")
        }
        return written.apiVersion
    }

    private mutating func add(_ object: ParsedKubernetesObject, from start: JSONCursor, _ shared: JSONParseCache) {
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

    mutating func merge(_ other: KubernetesObjectCollector) {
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
