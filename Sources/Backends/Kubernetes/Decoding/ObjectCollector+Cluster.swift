import ClusterModel

extension ObjectCollector {
    /// What was gathered; of different objects of one name, the one that came last.
    consuming func cluster() -> Cluster {
        var all = consume self
        all.findMissingImages()
        let owners = all.ownersWithNodeFeatures
        all.resolvePodOwners(owners)
        all.keepLatest()
        all.noteInconsistencies()
        let names = Set(all.nodes.map(\.name))
        var cluster = Cluster(
            nodes: all.nodes,
            pods: all.pods,
            workloads: owners.workloads,
            budgets: all.budgets,
            volumes: all.storage.all,
            volumeLimits: all.volumeLimits.filter { !$0.value.isEmpty },
            devices: DeviceCounter.devices(all.devices, requested: all.requestedResources),
            namespaces: all.namespaces,
            leaders: names.intersection(all.leaders.values),
            missingKinds: all.missingKinds,
            notes: Array(all.notes),
            serverVersion: all.server?.release
        )
        cluster.storageKeys = all.storage.nodeKeys
        cluster.storageCapacity = all.storage.capacity(on: all.nodes, with: all.pods)
        cluster.lastReport = all.lastReport
        cluster.emulatedVersion = all.emulatedVersion
        cluster.effectiveServerVersions = all.serverPods.compactMapValues { $0.effectiveVersion(all.server?.release) }
            .merging(all.snapshotServerVersions) { $1 }
        cluster.memberVersions = all.etcdVersions
        cluster.apiHosts = all.apiHosts
        cluster.datastoreHosts = all.serverPods.values.reduce(into: []) { $0.formUnion($1.etcdHosts) }
        if cluster.nodes.contains(where: \.isMicroK8sControlPlane) { cluster.datastore = Cluster.dqlite }
        cluster.upgradeCheckData = all.evidence
        cluster.anonymizedAt = all.namesReplacedAt
        cluster.webhooks = all.servedWebhooks
        cluster.quotas = all.sortedQuotas
        cluster.autoscalers = all.autoscalers
        cluster.dependents = all.dependents.filter { host, _ in cluster.nodes.contains { $0.names.contains(host) } }
        cluster.serviceGroups = PeerWorkloadGroupFinder.find(behind: all.services, in: cluster)
        OperatorPeerWorkloadGroups.join(in: &cluster)
        cluster.servedDaemonSets = ServiceIndex(all.services).daemonSets(in: cluster)
        let open = all.externalServices
        cluster.exposedDaemonSets = ServiceIndex(all.services.filter { open.contains($0.key) }).daemonSets(in: cluster)
        LeaderWorkerSets.join(in: &cluster)
        return cluster
    }

    var sortedQuotas: [PodQuota] { quotas.sorted { ($0.namespace, $0.name) < ($1.namespace, $1.name) } }

    var unpulledImages: PullPolicyNeverImages { PullPolicyNeverImages(of: pods, listed: images) }

    private mutating func findMissingImages() {
        let unpulled = unpulledImages
        for index in nodes.indices {
            let name = nodes[index].name
            nodes[index].missingImages = missingImages[name] ?? unpulled.missing(among: images[name])
        }
        images = [:]
    }

    /// The oldest version that any API server behaves as, where that is not its own.
    var emulatedVersion: Version? {
        (serverPods.values.map { $0.emulated(server?.release) } + [server?.emulated]).compactMap(\.self).min()
    }

    /// Extended resources that pods ask for; nobody needs them where there are no classes of devices.
    private var requestedResources: Set<String> {
        devices.classes.isEmpty ? [] : pods.reduce(into: []) { $0.formUnion($1.requests.extended.keys) }
    }

    /// The owners, told what the nodes can do.
    var ownersWithNodeFeatures: ControllerIndex {
        var owners = owners
        let versions = nodes.compactMap(\.kubeletVersion)
        owners.resizesPods = versions.isEmpty || versions.contains { $0 >= Version(major: 1, minor: 33) }
        return owners
    }

    private mutating func resolvePodOwners(_ owners: ControllerIndex) {
        let changesNextPods = owners.changesReplacements
        // The first of a row of twins, as it was read.
        var first: Pod?
        for index in pods.indices {
            if let first, pods[index].sharesTemplate(with: first) {
                pods[index].shareTemplate(with: pods[index - 1])
                let isMadeAlike = podOrigins[index].containers === podOrigins[index - 1].containers
                if isMadeAlike, pods[index].hasSameReplacement(pods[index - 1]) { continue }
            } else {
                first = pods[index]
                owners.resolveWorkload(&pods[index], podOrigins[index])
            }
            let made = podOrigins[index].containers
            if changesNextPods || made != nil { owners.predictReplacement(&pods[index], made: made) }
        }
        podOrigins = []
    }

    /// Those of which it is known what is behind them, if anything.
    private var servedWebhooks: [AdmissionWebhook] {
        webhooks.compactMap { webhook in
            guard let service = webhook.service, knowsWhetherExists(of: service) else { return nil }
            return AdmissionWebhook(
                name: webhook.name,
                configuration: webhook.configuration,
                service: service,
                selector: services[service],
                scope: webhook.scope,
                hasConditions: webhook.hasConditions,
                namespaceSelector: webhook.namespaceSelector,
                objectSelector: webhook.objectSelector
            )
        }
    }

    /// A source without any services may still tell that the namespace of this one is gone.
    private func knowsWhetherExists(of service: PodID) -> Bool {
        !services.isEmpty || !namespaces.isEmpty && namespaces[service.namespace] == nil
    }

    private mutating func keepLatest() {
        for id in pods.orderByName() { notes.insert(.duplicate(object: "Pod \(id)")) }
        for name in nodes.keepLatest(by: \.name) { notes.insert(.duplicate(object: "Node \(name)")) }
        for id in budgets.keepLatest(by: \.id) { notes.insert(.duplicate(object: "PodDisruptionBudget \(id)")) }
    }

    private mutating func noteInconsistencies() {
        for id in owners.cycles { notes.insert(.ownerCycle(id)) }
        let names = Set(nodes.map(\.name))
        for index in pods.indices {
            guard let node = pods[index].node, !names.contains(node) else { continue }
            notes.insert(.unknownNode(pod: pods[index].id, node: node))
        }
    }

    /// A list of several kinds does not say which were asked for. Who takes namespaces and controllers along has asked for
    /// everything, as every cluster has both, and what is not there is not in the cluster.
    private var hasAllKinds: Bool {
        kinds.contains("Namespace") && !kinds.isDisjoint(with: ObjectType.controllers)
    }

    private var missingKinds: Set<Cluster.ObjectKind> {
        var missing: Set<Cluster.ObjectKind> = hasPartialPods ? [.pods] : []
        if kinds.isDisjoint(with: ObjectType.controllers) { missing.insert(.workloads) }
        if !kinds.contains("PodDisruptionBudget"), !hasAllKinds { missing.insert(.budgets) }
        if !kinds.contains("Namespace") { missing.insert(.namespaces) }
        let lacksVolumes = !kinds.contains("PersistentVolume") && storage.claims.values.contains(where: \.isBound)
        if lacksVolumes || !kinds.contains("PersistentVolumeClaim") { missing.insert(.volumes) }
        // Many a cluster has no driver that attaches volumes.
        if !kinds.contains("CSINode"), usesAttachedVolumes { missing.insert(.volumeLimits) }
        return missing
    }

    private var usesAttachedVolumes: Bool {
        let isClaimed = storage.volumes.values.contains { $0.driver != nil }
        return pods.contains { isClaimed && !$0.claims.isEmpty || !$0.inlineVolumes.isEmpty }
    }
}

extension Pod {
    /// Whether its controller makes the same pod again, as it does for its twin.
    fileprivate func hasSameReplacement(_ twin: Pod) -> Bool {
        // A StatefulSet brings new revisions in by the pods' numbers.
        !twin.hasDifferentReplacement && owner?.kind != "StatefulSet" && isFinished == twin.isFinished
            && terminating == twin.terminating
    }
}
