/// All that nobody can judge of pods, by themselves, by what they claim, and by how others of their workload are.
package struct EvictionRiskFinder: Sendable {
    private let uncounted: [PodID: String]
    /// Of each workload that makes its pods in their order: the first that is not Ready, or that does not end.
    private var broken: [WorkloadID: (pod: PodID, fix: LocalizableMessage)] = [:]
    /// Claims whose data lies on one machine, though their volume does not say on which.
    private let looseData: [ClaimID: String]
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
    private let tightQuotas: [String: [QuotaUsage]]
    private let unavailableWebhooks: [UnavailableWebhook]
    private let absentPrograms: [UnavailableComponent]
    /// Empty where no program is absent.
    private let volumes: [ClaimID: Volume]

    package init(_ cluster: Cluster) {
        strictNamespaces = cluster.strictNamespaces
        tightQuotas = cluster.tightQuotas
        unavailableWebhooks = cluster.unavailableWebhooks
        absentPrograms = cluster.absentPrograms
        volumes = absentPrograms.isEmpty ? [:] : cluster.volumes
        uncounted = cluster.devices.uncounted
        looseData = cluster.volumes.compactMapValues { $0.isLoose ? $0.boundName : nil }
        onlyReplicas = cluster.volumes.compactMapValues { $0.onlyReplica == .besidePod ? $0.boundName : nil }
        machineDisks = cluster.disksOfFixedMachines
        nodes = looseData.isEmpty ? [] : cluster.nodes
        let revisions = cluster.workloads.compactMapValues(\.revisions)
        self.revisions = revisions
        brokenRevisions = revisions.isEmpty ? [:] : cluster.brokenRevisions(of: revisions)
        for index in cluster.pods.indices where !cluster.pods[index].ready || cluster.pods[index].terminating {
            let pod = cluster.pods[index]
            guard !pod.isFinished, let id = pod.workload, let number = pod.id.ordinal,
                cluster.workloads[id]?.isOrdered == true, !pod.terminating || cluster.isStuck(pod)
            else { continue }
            if let known = broken[id]?.pod.ordinal, known < number { continue }
            broken[id] = (pod.id, cluster.wayOn(from: pod))
        }
    }

    package func of(_ pod: Pod) -> [EvictionRisk] {
        var caveats = pod.caveats
        if let reason = uncounted[pod.id] { caveats.append(.devices(reason)) }
        if !looseData.isEmpty, let caveat = looseDataCaveat(of: pod) { caveats.append(caveat) }
        if !onlyReplicas.isEmpty, let volume = pod.claimed(in: onlyReplicas) {
            caveats.append(.onlyReplica(of: volume))
        }
        if !machineDisks.isEmpty, let claim = machineDisks[pod.id] { caveats.append(.fixedMachine(with: claim)) }
        if !revisions.isEmpty, let caveat = revisionCaveat(of: pod) { caveats.append(caveat) }
        if !strictNamespaces.isEmpty, let level = strictNamespaces[pod.id.namespace],
            let caveat = EvictionRisk.refusal(of: pod, by: level)
        {
            caveats.append(caveat)
        }
        if !tightQuotas.isEmpty, let loads = tightQuotas[pod.id.namespace],
            let caveat = EvictionRisk.shortage(for: pod, under: loads)
        {
            caveats.append(caveat)
        }
        if !unavailableWebhooks.isEmpty { caveats += unavailableWebhooks.compactMap { $0.refusal(of: pod) } }
        if !absentPrograms.isEmpty {
            let own = pod.claims.compactMap { volumes[ClaimID(namespace: pod.id.namespace, name: $0)] } + pod.ownVolumes
            caveats += absentPrograms.compactMap { $0.hindrance(to: pod, with: own) }
        }
        if let (stuck, fix) = pod.workload.flatMap({ broken[$0] }), let first = stuck.ordinal, let own = pod.id.ordinal,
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
    private func looseDataCaveat(of pod: Pod) -> EvictionRisk? {
        let requirements = PodNodeRequirements(of: pod)
        guard let volume = pod.claimed(in: looseData),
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
    private func revisionCaveat(of pod: Pod) -> EvictionRisk? {
        guard let id = pod.workload, let next = revisions[id]?.change(of: pod) else { return nil }
        guard let first = brokenRevisions[id]?[next] else { return .revision(id) }
        return .forbidden(
            why: "its StatefulSet would make it again by another revision, of which no pod is Ready (\(first))",
            fix: "wait until \(first) is Ready; if it does not get there, repair it or roll the StatefulSet back"
        )
    }

    /// No pod can have any but those that it states itself.
    package var areOnlyStated: Bool {
        uncounted.isEmpty && broken.isEmpty && looseData.isEmpty && onlyReplicas.isEmpty && revisions.isEmpty
            && machineDisks.isEmpty && strictNamespaces.isEmpty && tightQuotas.isEmpty && unavailableWebhooks.isEmpty
            && absentPrograms.isEmpty
    }
}

extension Cluster {
    /// What lets a StatefulSet make the pods that come after this one.
    fileprivate func wayOn(from pod: Pod) -> LocalizableMessage {
        guard pod.terminating, let home = pod.node.flatMap(node) else {
            return "wait until \(pod.id) is Ready; repair it if it does not get there"
        }
        if home.ready {
            return "find out why \(pod.id) does not end on \(home.name): look at its containers, volumes and finalizers"
        }
        return
            "repair \(home.name), where \(pod.id) cannot end; if that machine is off for good: "
            + "\(command: "kubectl delete node \(home.name)")"
    }

    /// Revisions that have pods, and no Ready one.
    fileprivate func brokenRevisions(of workloads: [WorkloadID: StatefulSetRevisions]) -> [WorkloadID: [String: PodID]]
    {
        var broken: [WorkloadID: [String: PodID]] = [:]
        var sound: [WorkloadID: Set<String>] = [:]
        for index in places(whereTraits: { $0.owner?.kind == "StatefulSet" }) {
            let pod = pods[index]
            if pod.isFinished || pod.terminating { continue }
            guard let id = pod.workload, workloads[id] != nil, let revision = pod.labels[StatefulSetRevisions.label]
            else {
                continue
            }
            if pod.ready {
                sound[id, default: []].insert(revision)
            } else {
                broken[id, default: [:]][revision] = pod.id
            }
        }
        for (id, revisions) in sound { for revision in revisions { broken[id]?[revision] = nil } }
        return broken
    }
}

extension EvictionRisk {
    fileprivate static func fixedMachine(with claim: ClaimID) -> EvictionRisk {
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
    fileprivate var isLoose: Bool { isLocal && nodeAffinity.isEmpty && !isForManyNodes }

    /// The persistent volume of its claim.
    fileprivate var boundName: String? { if case .bound(let name) = binding { name } else { nil } }
}

extension Pod {
    /// What stands there for the first of its claims that has an entry.
    fileprivate func claimed(in volumes: [ClaimID: String]) -> String? {
        claims.lazy.compactMap { volumes[ClaimID(namespace: id.namespace, name: $0)] }.first
    }
}
