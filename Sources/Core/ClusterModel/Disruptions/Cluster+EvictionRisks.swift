/// All that nobody can judge of pods, by themselves, by what they claim, and by how others of their workload are.
package struct EvictionRiskFinder: Sendable {
    private let uncountedDevices: [PodID: String]
    /// Of each workload that makes its pods in their order: the first that is not Ready, or that does not end.
    private var blockingPods: [WorkloadID: (pod: PodID, fix: LocalizableMessage)] = [:]
    /// Claims whose data lies on one machine, though their volume does not say on which.
    private let unpinnedLocalVolumes: [ClaimID: String]
    /// Empty where there is no such data.
    private let nodes: [Node]
    /// Claims whose only replica lies beside their pod.
    private let onlyReplicas: [ClaimID: String]
    /// By pod of a virtual machine that cannot be migrated: the claim that may keep it where it is.
    private let machineDisks: [PodID: ClaimID]
    /// Of StatefulSets whose pods may come back in another revision.
    private let revisions: [WorkloadID: StatefulSetRevisions]
    /// By StatefulSet and revision: a pod of it, where none is Ready.
    private let brokenRevisions: [WorkloadID: [String: PodID]]
    /// Namespaces that would not take one of their own pods again.
    private let strictNamespaces: [String: PodSecurityLevel]
    /// The same by quotas that are exceeded.
    private let exceededQuotas: [String: [QuotaUsage]]
    private let unavailableWebhooks: [UnavailableWebhook]
    private let unavailableComponents: [UnavailableComponent]
    /// Empty where no program is absent.
    private let volumes: [ClaimID: Volume]

    package init(_ cluster: Cluster) {
        strictNamespaces = cluster.strictNamespaces
        exceededQuotas = cluster.exceededQuotas
        unavailableWebhooks = cluster.unavailableWebhooks
        unavailableComponents = cluster.unavailableComponents
        volumes = unavailableComponents.isEmpty ? [:] : cluster.volumes
        uncountedDevices = cluster.devices.uncounted
        unpinnedLocalVolumes = cluster.volumes.compactMapValues { $0.isUnpinnedLocal ? $0.boundName : nil }
        onlyReplicas = cluster.volumes.compactMapValues { $0.onlyReplica == .onPodNode ? $0.boundName : nil }
        machineDisks = cluster.disksOfUnmigratableMachines
        nodes = unpinnedLocalVolumes.isEmpty ? [] : cluster.nodes
        let revisions = cluster.workloads.compactMapValues(\.revisions)
        self.revisions = revisions
        brokenRevisions = revisions.isEmpty ? [:] : cluster.brokenRevisions(of: revisions)
        for index in cluster.pods.indices where !cluster.pods[index].ready || cluster.pods[index].terminating {
            let pod = cluster.pods[index]
            guard !pod.isFinished, let id = pod.workload, let number = pod.id.ordinal,
                cluster.workloads[id]?.isOrdered == true, !pod.terminating || cluster.isStuck(pod)
            else { continue }
            if let known = blockingPods[id]?.pod.ordinal, known < number { continue }
            blockingPods[id] = (pod.id, cluster.unblockingFix(from: pod))
        }
    }

    package func risks(of pod: Pod) -> [EvictionRisk] {
        var caveats = pod.evictionRisks
        if let reason = uncountedDevices[pod.id] { caveats.append(.devices(reason)) }
        if !unpinnedLocalVolumes.isEmpty, let risk = unpinnedVolumeRisk(of: pod) { caveats.append(risk) }
        if !onlyReplicas.isEmpty, let volume = pod.firstClaimedVolume(in: onlyReplicas) {
            caveats.append(.onlyReplica(of: volume))
        }
        if !machineDisks.isEmpty, let claim = machineDisks[pod.id] { caveats.append(.unmigratableMachine(with: claim)) }
        if !revisions.isEmpty, let risk = revisionRisk(of: pod) { caveats.append(risk) }
        if !strictNamespaces.isEmpty, let level = strictNamespaces[pod.id.namespace],
            let risk = EvictionRisk.podSecurityRejection(of: pod, by: level)
        {
            caveats.append(risk)
        }
        if !exceededQuotas.isEmpty, let loads = exceededQuotas[pod.id.namespace],
            let risk = EvictionRisk.quotaExceeded(for: pod, under: loads)
        {
            caveats.append(risk)
        }
        if !unavailableWebhooks.isEmpty { caveats += unavailableWebhooks.compactMap { $0.risk(for: pod) } }
        if !unavailableComponents.isEmpty {
            let own =
                pod.claims.compactMap { volumes[ClaimID(namespace: pod.id.namespace, name: $0)] } + pod.inlineVolumes
            caveats += unavailableComponents.compactMap { $0.risk(for: pod, with: own) }
        }
        if let (stuck, fix) = pod.workload.flatMap({ blockingPods[$0] }), let first = stuck.ordinal,
            let own = pod.id.ordinal,
            first < own
        {
            caveats.append(
                .forbidden(
                    why:
                        "its StatefulSet makes pods in their order, so it would not come back before \(stuck) is Ready",
                    fix: fix
                )
            )
        }
        return caveats
    }

    /// The scheduler may start the next pod on a node where the data is not.
    private func unpinnedVolumeRisk(of pod: Pod) -> EvictionRisk? {
        let requirements = PodNodeRequirements(of: pod)
        guard let volume = pod.firstClaimedVolume(in: unpinnedLocalVolumes),
            nodes.contains(where: { $0.name != pod.node && requirements.mismatch(with: $0, isBack: true) == nil })
        else { return nil }
        return .forbidden(
            why:
                "the data of its volume \(volume) lies on this machine only, and the next pod may start on another one, with "
                + "an empty folder",
            fix:
                "tie the pod to this machine by a nodeSelector, or give the PersistentVolume \(volume) a nodeAffinity by the label "
                + "kubernetes.io/hostname; waive it if the folder is the same on all nodes"
        )
    }

    /// Nobody has asked for the update now, and it may fail.
    private func revisionRisk(of pod: Pod) -> EvictionRisk? {
        guard let id = pod.workload, let next = revisions[id]?.changedRevision(of: pod) else { return nil }
        guard let first = brokenRevisions[id]?[next] else { return .revision(id) }
        return .forbidden(
            why: "its StatefulSet would make it again by another revision, of which no pod is Ready (\(first))",
            fix: "wait until \(first) is Ready; if it does not get there, repair it or roll the StatefulSet back"
        )
    }

    /// No pod can have any but those that it states itself.
    package var hasOnlySpecRisks: Bool {
        uncountedDevices.isEmpty && blockingPods.isEmpty && unpinnedLocalVolumes.isEmpty && onlyReplicas.isEmpty
            && revisions.isEmpty
            && machineDisks.isEmpty && strictNamespaces.isEmpty && exceededQuotas.isEmpty && unavailableWebhooks.isEmpty
            && unavailableComponents.isEmpty
    }
}

extension Cluster {
    /// What lets a StatefulSet make the pods that come after this one.
    fileprivate func unblockingFix(from pod: Pod) -> LocalizableMessage {
        guard pod.terminating, let podNode = pod.node.flatMap(node) else {
            return "wait until \(pod.id) is Ready; repair it if it does not get there"
        }
        if podNode.ready {
            return
                "find out why \(pod.id) does not end on \(podNode.name): look at its containers, volumes and finalizers"
        }
        return
            "repair \(podNode.name), where \(pod.id) cannot end; if that machine is off for good: "
            + "\(command: "kubectl delete node \(podNode.name)")"
    }

    /// Revisions that have pods, and no Ready one.
    fileprivate func brokenRevisions(of workloads: [WorkloadID: StatefulSetRevisions]) -> [WorkloadID: [String: PodID]]
    {
        var broken: [WorkloadID: [String: PodID]] = [:]
        var readyRevisions: [WorkloadID: Set<String>] = [:]
        for index in podIndices(whereTemplate: { $0.owner?.kind == "StatefulSet" }) {
            let pod = pods[index]
            if pod.isFinished || pod.terminating { continue }
            guard let id = pod.workload, workloads[id] != nil, let revision = pod.labels[StatefulSetRevisions.label]
            else {
                continue
            }
            if pod.ready {
                readyRevisions[id, default: []].insert(revision)
            } else {
                broken[id, default: [:]][revision] = pod.id
            }
        }
        for (id, revisions) in readyRevisions { for revision in revisions { broken[id]?[revision] = nil } }
        return broken
    }
}

extension EvictionRisk {
    fileprivate static func unmigratableMachine(with claim: ClaimID) -> EvictionRisk {
        .forbidden(
            why:
                "KubeVirt cannot migrate its virtual machine, as the access mode of its claim \(claim) is not ReadWriteMany; it "
                + "denies the eviction if the machine's evictionStrategy is LiveMigrate",
            fix:
                "stop the virtual machine for the maintenance, or move its disk to a claim with ReadWriteMany; waive it if its "
                + "VirtualMachineInstance has no evictionStrategy: it then restarts on another node"
        )
    }

    fileprivate static func onlyReplica(of volume: String) -> EvictionRisk {
        .forbidden(
            why:
                "the only replica of its volume \(volume) lies on this machine: it can start nowhere else, and Longhorn keeps "
                + "the machine in service",
            fix:
                "scale it to 0 for the maintenance, with allow-if-replica-is-stopped as Longhorn's node-drain-policy"
        )
    }
}

extension Volume {
    /// A folder of one machine, and nothing says to the scheduler of which. One for many nodes is the same folder on all, such as a mounted
    /// share.
    fileprivate var isUnpinnedLocal: Bool { isLocal && nodeAffinity.isEmpty && !isForManyNodes }

    /// The persistent volume of its claim.
    fileprivate var boundName: String? { if case .bound(let name) = binding { name } else { nil } }
}

extension Pod {
    /// What stands there for the first of its claims that has an entry.
    fileprivate func firstClaimedVolume(in volumes: [ClaimID: String]) -> String? {
        claims.lazy.compactMap { volumes[ClaimID(namespace: id.namespace, name: $0)] }.first
    }
}
