import ClusterModel

extension KubernetesObjectCollector {
    /// Builds the cluster from the collected objects. Among objects with the same name, the last one wins.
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
            devices: DRADeviceAccounting.devices(all.devices, requested: all.requestedResources),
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
        cluster.webhooks = all.webhooksWithKnownServiceState
        cluster.quotas = all.sortedQuotas
        cluster.autoscalers = all.autoscalers
        cluster.dependents = all.dependents.filter { host, _ in cluster.nodes.contains { $0.names.contains(host) } }
        cluster.serviceGroups = SinglePodWorkloadGrouper.find(behind: all.services, in: cluster)
        OperatorManagedWorkloadGroups.join(in: &cluster)
        cluster.daemonSetsWithService = ServiceIndex(all.services).daemonSets(in: cluster)
        let open = all.externalServices
        cluster.exposedDaemonSets = ServiceIndex(all.services.filter { open.contains($0.key) }).daemonSets(in: cluster)
        LeaderWorkerSets.join(in: &cluster)
        return cluster
    }

    var sortedQuotas: [PodResourceQuota] { quotas.sorted { ($0.namespace, $0.name) < ($1.namespace, $1.name) } }

    var unpulledImages: ImagesWithPullPolicyNever { ImagesWithPullPolicyNever(of: pods, listed: images) }

    private mutating func findMissingImages() {
        let unpulled = unpulledImages
        for index in nodes.indices {
            let name = nodes[index].name
            nodes[index].missingImages = missingImages[name] ?? unpulled.missing(among: images[name])
        }
        images = [:]
    }

    /// The oldest version that any API server emulates. Nil if none emulates a version.
    var emulatedVersion: Version? {
        (serverPods.values.map { $0.emulated(server?.release) } + [server?.emulated]).compactMap(\.self).min()
    }

    /// The extended resources that pods request. Evenkeel needs them only to count the devices of DeviceClasses. So the
    /// set is empty if the cluster has no DeviceClass.
    private var requestedResources: Set<String> {
        devices.classes.isEmpty ? [] : pods.reduce(into: []) { $0.formUnion($1.requests.extended.keys) }
    }

    /// The index of all workload controllers. Its property `resizesPods` says whether the cluster can resize pods in
    /// place, and is derived here from the kubelet versions.
    var ownersWithNodeFeatures: WorkloadControllerIndex {
        var owners = owners
        let versions = nodes.compactMap(\.kubeletVersion)
        owners.resizesPods = versions.isEmpty || versions.contains { $0 >= Version(major: 1, minor: 33) }
        return owners
    }

    private mutating func resolvePodOwners(_ owners: WorkloadControllerIndex) {
        let changesNextPods = owners.changesReplacements
        // Consecutive pods in the list often have the same template, and form a group. `first` is an unchanged copy of
        // the first pod in the current group. The following pods are compared with `first`, to see whether they belong
        // to the group.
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

    /// The admission webhooks whose Service is known to exist, or known to be missing. A webhook is omitted if the
    /// collected objects show neither.
    private var webhooksWithKnownServiceState: [AdmissionWebhook] {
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

    /// True if the collected objects show whether this Service exists. They do if any Services were collected. They
    /// also do if the Service's namespace is known to be missing, because the Service then cannot exist.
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

    /// True if the input seems to cover all kinds of objects. In such an input, a missing kind means that the cluster
    /// has no objects of that kind.
    ///
    /// The output of `kubectl get` does not say which kinds were requested. So an input with namespaces and controllers
    /// is assumed to be complete.
    private var hasAllKinds: Bool {
        kinds.contains("Namespace") && !kinds.isDisjoint(with: KubernetesObjectType.controllers)
    }

    private var missingKinds: Set<Cluster.ObjectKind> {
        var missing: Set<Cluster.ObjectKind> = hasPartialPods ? [.pods] : []
        if kinds.isDisjoint(with: KubernetesObjectType.controllers) { missing.insert(.workloads) }
        if !kinds.contains("PodDisruptionBudget"), !hasAllKinds { missing.insert(.budgets) }
        if !kinds.contains("Namespace") { missing.insert(.namespaces) }
        let lacksVolumes = !kinds.contains("PersistentVolume") && storage.claims.values.contains(where: \.isBound)
        if lacksVolumes || !kinds.contains("PersistentVolumeClaim") { missing.insert(.volumes) }
        // If the input has no CSINode objects, the volume limits of the nodes are unknown. Report this gap only if a
        // CSI driver attaches volumes, because many clusters have no CSINode objects.
        if !kinds.contains("CSINode"), usesAttachedVolumes { missing.insert(.volumeLimits) }
        return missing
    }

    private var usesAttachedVolumes: Bool {
        let isClaimed = storage.volumes.values.contains { $0.driver != nil }
        return pods.contains { isClaimed && !$0.claims.isEmpty || !$0.inlineVolumes.isEmpty }
    }
}

extension Pod {
    /// True if this pod and `twin` would get equal replacement pods from their controller. `twin` is a pod with the
    /// same template.
    fileprivate func hasSameReplacement(_ twin: Pod) -> Bool {
        // A StatefulSet applies new revisions by pod ordinal, so its pods may get different replacements.
        !twin.hasDifferentReplacement && owner?.kind != "StatefulSet" && isFinished == twin.isFinished
            && terminating == twin.terminating
    }
}
