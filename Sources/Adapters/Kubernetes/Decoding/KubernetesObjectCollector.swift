import ClusterModel
import KubernetesReleases
import Support

/// Collects Kubernetes objects from lists, files or single documents, and builds a `Cluster` from them.
struct KubernetesObjectCollector: Sendable {
    var nodes: [Node] = []
    var latestNodeHeartbeat: Instant?
    /// A node has no entry if its images are unknown.
    var imagesByNode: [String: Set<String>] = [:]
    /// The images with `imagePullPolicy: Never` that each node lacks. An Evenkeel snapshot stores these instead of full
    /// image lists.
    var missingImages: [String: Set<String>] = [:]
    /// From an Evenkeel snapshot: the images that each node has, among those that another node might not get.
    var snapshotImages: [String: Set<String>] = [:]
    var pods: [Pod] = []
    /// In the same order as `pods`, until the pods are sorted.
    var podSpecsAtCreation: [PartiallyParsedPodSpec] = []
    var owners = WorkloadControllerIndex()
    var budgets: [DisruptionBudget] = []
    var virtualMachines: [PodID: VirtualMachine] = [:]
    var nodePolicies: Set<NodePolicy> = []
    var storage = PersistentVolumeIndex()
    /// The maximum number of attached volumes, by node and CSI driver.
    var volumeLimits: [String: [String: Int]] = [:]
    var devices = DRAObjectIndex()
    var namespaces: [String: Labels] = [:]
    /// The UIDs of all `kube-system` namespaces in the input. Each cluster has exactly one, so several UIDs mean that
    /// the input mixes clusters.
    var clusterIDs: Set<String> = []
    /// The node of each component's elected leader, for example the scheduler's.
    var leaderNodes: [String: String] = [:]
    var shortLeases: Set<String> = []
    /// The addresses and host names of the API servers.
    var apiHosts: Set<String> = []
    var reportedServerVersion: APIServerVersion?
    /// The API server pods, by node.
    var serverPods: [String: APIServerPod] = [:]
    /// The API server version on each node, from an Evenkeel snapshot. A snapshot omits the images that normally show
    /// the version.
    var snapshotServerVersions: [String: Version] = [:]
    /// The etcd version, by node.
    var etcdVersions: [String: Version] = [:]
    var webhooks: [FailClosedWebhook] = []
    var serviceSelectors: [PodID: Labels] = [:]
    /// The Services that are reachable from outside the cluster.
    var externalServices: Set<PodID> = []
    /// For each host name or address: the Services and PersistentVolumes that refer to that host.
    var dependentsByHost: [String: Set<String>] = [:]
    var addresses = AddressIndex()
    var podTimings = PodTimingSampler()
    /// The name of each workload's HorizontalPodAutoscaler.
    var autoscalers: [WorkloadID: String] = [:]
    /// The ResourceQuotas that can reject pods.
    var quotas: [PodResourceQuota] = []
    /// The supported object kinds that occur in the input. A kind is included even if the input has only an empty list
    /// of that kind.
    var kinds: Set<String> = []
    var notes: Set<SnapshotWarning> = []
    var signsOfIncompleteness = SignsOfIncompleteSnapshot()
    /// True if the input contains only some of the cluster's pods.
    var hasPartialPods = false
    var preUpgradeFacts = PreUpgradeClusterFacts()
    var anonymizedAt: Instant?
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
            recent = (type, type.isKnown, !Self.kindsWithoutManifests.contains(type.kind), hasAddresses)
            if recent.isKnown { kinds.insert(type.kind) }
        }
        let version = recent.hasAuthor ? recordManifestAPIVersion(type, cursor) : nil
        let start = cursor
        if recent.isKnown {
            let object = try ParsedKubernetesObject(type, &cursor, shared)
            if case .pod(let pod, _) = object, pod.isProbePod { return }
            add(object, from: start, shared)
        } else {
            if type.kind == "ConfigMap" { preUpgradeFacts.readConfiguration(cursor) }
            if type.kind == "NetworkPolicy" { preUpgradeFacts.readNetworkPolicy(cursor) }
            try cursor.skip()
        }
        if recent.hasAddresses { preUpgradeFacts.readAddresses(of: type, json: start, to: cursor.offset) }
        let pod = keptObjects == nil || type.kind != "Pod" ? nil : pods.last
        try keptObjects?.add(type, writtenAs: version, pod, start)
    }

    /// Controllers and kubelets create these kinds, so they have no manifest from a user.
    private static let kindsWithoutManifests: Set<String> = [
        "Pod", "ReplicaSet", "Node", "Lease", "Endpoints", "EndpointSlice", "Event", "Job",
    ]

    /// Returns the API version that the user's manifest has, if known. Also records that version if Kubernetes removes
    /// it.
    ///
    /// The API server converts `apiVersion`, so the original comes from the `last-applied-configuration` annotation.
    private mutating func recordManifestAPIVersion(_ type: KubernetesObjectType, _ cursor: JSONCursor) -> String? {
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
        if KubernetesBreakingChangeTable.kubernetes.removal(of: api) != nil {
            let qualifiedName = head.namespace.isEmpty ? head.name : "\(head.namespace)/\(head.name)"
            preUpgradeFacts.objectsByRemovedAPI[api, default: []].insert("\(written.kind) \(qualifiedName)")
        }
        return written.apiVersion
    }

    private mutating func add(_ object: ParsedKubernetesObject, from start: JSONCursor, _ shared: JSONParseCache) {
        switch object {
        case .node(let node, let listed):
            nodes.append(node)
            imagesByNode[node.name] = listed
            preUpgradeFacts.readAnnotations(of: node, json: start)
            latestNodeHeartbeat = [latestNodeHeartbeat, shared.latestNodeHeartbeat].compactMap(\.self).max()
        case .pod(let pod, let origin):
            _ = devices.recordClaims(pod, origin.deviceClaims)
            addresses.add(pod, origin, after: pods.last, json: start)
            podTimings.add(pod, json: start)
            pods.append(pod)
            podSpecsAtCreation.append(origin)
            for kind in origin.removedVolumeTypes {
                preUpgradeFacts.objectsByRemovedFeature[kind, default: []].insert("pod \(pod.id)")
            }
            if pod.isMirror { preUpgradeFacts.readStaticPod(pod, json: start) }
            if let server = APIServerPod(pod, json: start), let node = pod.node { serverPods[node] = server }
            if let version = pod.etcdVersion(json: start), let node = pod.node { etcdVersions[node] = version }
        case .budget(let budget): budgets.append(budget)
        case .controller(let controller):
            let id = controller.workload.id
            noteDuplicate("\(id)", owners.controllers.updateValue(controller, forKey: id), controller)
            preUpgradeFacts.readTemplate(of: id, json: start)
        case .claim(let claim):
            let name = "PersistentVolumeClaim \(claim.id)"
            noteDuplicate(name, storage.claims.updateValue(claim, forKey: claim.id), claim)
        case .volume(let volume):
            let name = "PersistentVolume \(volume.name)"
            noteDuplicate(name, storage.volumes.updateValue(volume, forKey: volume.name), volume)
            if let host = volume.serverHost { dependentsByHost[host, default: []].insert(name) }
            if let kind = volume.removedType { preUpgradeFacts.objectsByRemovedFeature[kind, default: []].insert(name) }
        case .storageClass(let found):
            noteDuplicate("StorageClass \(found.name)", storage.classes.updateValue(found, forKey: found.name), found)
        case .storageDriver(let driver):
            if driver.reportsCapacity { storage.capacityReportingDrivers.insert(driver.name) }
            storage.attachRequiredByDriver[driver.name] = driver.attachRequired
        case .attachment(let attachment): storage.attachments[attachment.volume, default: []].insert(attachment)
        case .storagePool(let pool): storage.storageCapacities[pool.id] = pool
        case .revision(let revision): owners.revisions[revision.id] = revision.template
        case .volumeLimits(let limits):
            volumeLimits[limits.node] = limits.limitsByDriver
            storage.driverTopologyKeys.formUnion(limits.topologyKeys)
        case .podGroup(let group): owners.put(group, gone: false)
        case .jobSet(let set): owners.jobSets[set.id] = set
        case .virtualMachine(let instance): virtualMachines[instance.id] = instance.machine
        case .nodePolicy(_, let policy): if let policy { nodePolicies.insert(policy) }
        case .device(let object): devices.put(object, gone: false)
        case .namespace(let name, let labels, let uid):
            namespaces[name] = labels
            if name == "kube-system", !uid.isEmpty { clusterIDs.insert(uid) }
        case .lease(let lease):
            if lease.isElection { leaderNodes[lease.key] = lease.node }
            if lease.isShort { shortLeases.insert(lease.key) }
            if let host = lease.apiHost { apiHosts.insert(host) }
        case .apiHosts(let service): apiHosts.formUnion(service.hosts)
        case .webhooks(_, let found): webhooks += found
        case .service(let service):
            addresses.services[service.id] = service
            serviceSelectors[service.id] = service.labels
            if service.isExternal { externalServices.insert(service.id) }
            for host in service.externalIPs { dependentsByHost[host, default: []].insert("Service \(service.id)") }
        case .ingress(let ingress): addresses.ingresses[ingress.id] = ingress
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
        latestNodeHeartbeat = [latestNodeHeartbeat, other.latestNodeHeartbeat].compactMap(\.self).max()
        imagesByNode.merge(other.imagesByNode) { _, last in last }
        missingImages.merge(other.missingImages) { _, last in last }
        snapshotImages.merge(other.snapshotImages) { _, last in last }
        pods += other.pods
        podSpecsAtCreation += other.podSpecsAtCreation
        budgets += other.budgets
        virtualMachines.merge(other.virtualMachines) { _, last in last }
        nodePolicies.formUnion(other.nodePolicies)
        owners.merge(other.owners)
        volumeLimits.merge(other.volumeLimits) { _, last in last }
        devices.merge(other.devices)
        storage.claims.merge(other.storage.claims) { _, last in last }
        storage.volumes.merge(other.storage.volumes) { _, last in last }
        storage.classes.merge(other.storage.classes) { _, last in last }
        storage.driverTopologyKeys.formUnion(other.storage.driverTopologyKeys)
        storage.capacityReportingDrivers.formUnion(other.storage.capacityReportingDrivers)
        storage.attachRequiredByDriver.merge(other.storage.attachRequiredByDriver) { _, last in last }
        storage.attachments.merge(other.storage.attachments) { $0.union($1) }
        storage.storageCapacities.merge(other.storage.storageCapacities) { _, last in last }
        namespaces.merge(other.namespaces) { _, last in last }
        clusterIDs.formUnion(other.clusterIDs)
        leaderNodes.merge(other.leaderNodes) { _, last in last }
        shortLeases.formUnion(other.shortLeases)
        apiHosts.formUnion(other.apiHosts)
        reportedServerVersion = other.reportedServerVersion ?? reportedServerVersion
        serverPods.merge(other.serverPods) { _, last in last }
        snapshotServerVersions.merge(other.snapshotServerVersions) { _, last in last }
        etcdVersions.merge(other.etcdVersions) { _, last in last }
        webhooks += other.webhooks
        serviceSelectors.merge(other.serviceSelectors) { _, last in last }
        externalServices.formUnion(other.externalServices)
        dependentsByHost.merge(other.dependentsByHost) { $0.union($1) }
        addresses.merge(other.addresses)
        podTimings.merge(other.podTimings)
        autoscalers.merge(other.autoscalers) { $1 }
        quotas += other.quotas
        kinds.formUnion(other.kinds)
        notes.formUnion(other.notes)
        preUpgradeFacts.merge(other.preUpgradeFacts)
        anonymizedAt = other.anonymizedAt ?? anonymizedAt
        if let more = other.keptObjects { keptObjects?.merge(more) }
    }
}
