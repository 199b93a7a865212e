/// Finds the reasons why evicting a pod might do harm. Checks the pod's spec, its volumes and devices, and the state of
/// its workload.
package struct EvictionRiskFinder: Sendable {
    private let uncountedDevices: [PodID: String]
    /// An `OrderedReady` StatefulSet does not recreate later pods while an earlier pod is unready or stuck. This is the
    /// first such pod of each StatefulSet, with advice for the user.
    private var blockingPods: [WorkloadID: (pod: PodID, fix: LocalizableMessage)] = [:]
    /// The local volumes that have no node affinity. Maps each claim to the name of its PersistentVolume.
    private let unpinnedLocalVolumes: [ClaimID: String]
    /// The cluster's nodes. Filled only if there are `unpinnedLocalVolumes`.
    private let nodes: [Node]
    /// The volumes whose only storage replica is on the same node as their pod. Maps each claim to the name of its
    /// PersistentVolume.
    private let volumesWithOnlyLocalReplica: [ClaimID: String]
    /// Maps a claim to the node from which its volume fails to detach.
    private let stuckAttachments: [ClaimID: String]
    /// By pod: why its virtual machine must stay.
    private var virtualMachineRisks: [PodID: EvictionRisk] = [:]
    /// Some StatefulSets might recreate a pod with a different revision, for example during a rolling update. These are
    /// their revisions.
    private let revisions: [WorkloadID: StatefulSetRevisions]
    /// The StatefulSet revisions without any Ready pod. Maps the StatefulSet and the revision name to one example pod.
    private let brokenRevisions: [WorkloadID: [String: PodID]]
    /// The namespaces in which Pod Security admission would reject the replacement of an existing pod. The value is the
    /// enforced level.
    private let strictNamespaces: [String: PodSecurityStandard]
    /// By namespace: exceeded quotas, which would reject a replacement pod.
    private let exceededQuotas: [String: [QuotaUsage]]
    private let refusedTemplates: [WorkloadID: String]
    private let admittedTemplates: Set<WorkloadID>
    private let unavailableWebhooks: [UnavailableWebhook]
    /// For the only pod of a webhook that must be asked to create or place its successor: the name of the webhook.
    private var ownWebhooks: [PodID: String] = [:]
    private let unavailableComponents: [UnhealthyDrainCriticalController]
    /// The volumes by claim, to find pods that need an unavailable CSI controller. Filled only if there are
    /// `unavailableComponents`.
    private let volumes: [ClaimID: Volume]

    package init(_ cluster: Cluster) {
        strictNamespaces = cluster.namespacesRejectingReplacements
        refusedTemplates = cluster.podAdmission.rejectionReasons
        admittedTemplates = cluster.podAdmission.admitted
        exceededQuotas = cluster.exceededQuotas
        unavailableWebhooks = cluster.unavailableWebhooks
        unavailableComponents = cluster.unavailableComponents
        volumes = unavailableComponents.isEmpty ? [:] : cluster.volumes
        uncountedDevices = cluster.devices.uncounted
        unpinnedLocalVolumes = cluster.volumes.compactMapValues { $0.isUnpinnedLocal ? $0.boundName : nil }
        volumesWithOnlyLocalReplica = cluster.volumes.compactMapValues {
            $0.onlyReplica == .onPodNode ? $0.boundName : nil
        }
        stuckAttachments = cluster.volumes.compactMapValues(\.nodeOfStuckAttachment)
        nodes = unpinnedLocalVolumes.isEmpty ? [] : cluster.nodes
        let revisions = cluster.workloads.compactMapValues(\.revisions)
        self.revisions = revisions
        brokenRevisions = revisions.isEmpty ? [:] : cluster.brokenRevisions(of: revisions)
        for (id, machine) in cluster.virtualMachinesByPod {
            virtualMachineRisks[id] = cluster.pod(id).flatMap { .evicting(machine, with: cluster.volumes(of: $0)) }
        }
        for (webhook, servers) in cluster.webhooksJudgingOwnPods where servers.count == 1 {
            // By default, a move that cannot start first falls back to an eviction.
            if servers[0].isHealthy, !servers[0].isExemptFromBudgets { ownWebhooks[servers[0].id] = webhook.name }
        }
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
        if !volumesWithOnlyLocalReplica.isEmpty, let volume = pod.firstValue(in: volumesWithOnlyLocalReplica) {
            caveats.append(.onlyReplica(of: volume))
        }
        if !stuckAttachments.isEmpty, let node = pod.firstValue(in: stuckAttachments) {
            caveats.append(.stuckAttachment(on: node))
        }
        if !virtualMachineRisks.isEmpty, let risk = virtualMachineRisks[pod.id] { caveats.append(risk) }
        if !revisions.isEmpty, let risk = revisionRisk(of: pod) { caveats.append(risk) }
        if !strictNamespaces.isEmpty, let level = strictNamespaces[pod.id.namespace],
            pod.workload.map(admittedTemplates.contains) != true,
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
        // The rules above know a better fix for the refusals that they foresee.
        if !refusedTemplates.isEmpty, let reason = pod.workload.flatMap({ refusedTemplates[$0] }),
            !caveats.contains(where: { if case .forbidden = $0 { true } else { false } })
        {
            caveats.append(
                .forbidden(
                    why: "the API server would reject the replacement pod (\(reason))",
                    fix: "fix the pod template, or the admission rule that rejects the pod"
                )
            )
        }
        if !ownWebhooks.isEmpty, let webhook = ownWebhooks[pod.id] {
            caveats.append(.judgesOwnSuccessor(in: webhook))
        }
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
                        "its StatefulSet creates pods in order, so the pod would not be recreated until \(stuck) is Ready",
                    fix: fix
                )
            )
        }
        return caveats
    }

    /// Returns a risk if the pod uses a local volume without node affinity. The scheduler might then put the
    /// replacement pod on a node without the data.
    private func unpinnedVolumeRisk(of pod: Pod) -> EvictionRisk? {
        let requirements = SchedulingRequirements(of: pod)
        guard let volume = pod.firstValue(in: unpinnedLocalVolumes),
            nodes.contains(where: {
                $0.name != pod.node && requirements.mismatch(with: $0, afterMaintenance: true) == nil
            })
        else { return nil }
        return .forbidden(
            why:
                "the data in volume \(volume) exists only on this machine, and the replacement pod may start on "
                + "another machine with an empty directory",
            fix:
                "pin the pod to this node with a nodeSelector, or give PersistentVolume \(volume) a nodeAffinity on "
                + "kubernetes.io/hostname; waive this obstacle if all nodes share the directory"
        )
    }

    /// Reports that the StatefulSet would recreate the evicted pod from a different revision. The user did not ask for
    /// such an update, and the new pod might fail to start.
    private func revisionRisk(of pod: Pod) -> EvictionRisk? {
        guard let id = pod.workload, let next = revisions[id]?.changedRevision(of: pod) else { return nil }
        guard let first = brokenRevisions[id]?[next] else { return .revision(id) }
        return .forbidden(
            why: """
                its StatefulSet would recreate the pod from a different revision, and no pod of that revision is \
                Ready (see \(first))
                """,
            fix: "wait for \(first) to become Ready; if it does not, fix that pod or roll back the StatefulSet"
        )
    }

    /// True if no other object in this cluster, such as a volume, quota or webhook, can make an eviction risky. Only
    /// the pod's spec matters then.
    package var hasOnlySpecRisks: Bool {
        uncountedDevices.isEmpty && blockingPods.isEmpty && unpinnedLocalVolumes.isEmpty
            && volumesWithOnlyLocalReplica.isEmpty && stuckAttachments.isEmpty && revisions.isEmpty
            && virtualMachineRisks.isEmpty && strictNamespaces.isEmpty && exceededQuotas.isEmpty
            && unavailableWebhooks.isEmpty && ownWebhooks.isEmpty
            && unavailableComponents.isEmpty && refusedTemplates.isEmpty
    }
}

extension Cluster {
    /// Returns advice for an unhealthy pod that keeps its StatefulSet from creating pods with higher ordinals.
    fileprivate func unblockingFix(from pod: Pod) -> LocalizableMessage {
        guard pod.terminating, let podNode = pod.node.flatMap(node) else {
            return "wait for \(pod.id) to become Ready, or fix it if it does not recover"
        }
        if podNode.ready {
            return
                "find out why \(pod.id) is stuck Terminating on \(podNode.name): check its containers, volumes and finalizers"
        }
        return
            "fix \(podNode.name), where \(pod.id) is stuck Terminating; if that machine is permanently off, delete "
            + "the node: \(command: "kubectl delete node \(podNode.name)")"
    }

    /// Finds the broken StatefulSet revisions: they have pods, but no Ready pod. Returns one pod of each.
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
    fileprivate static func evicting(_ machine: VirtualMachine, with volumes: [Volume]) -> EvictionRisk? {
        switch machine.onEviction {
        case .migrates: return nil
        case .refuses(let reason):
            return .immovable(
                why: "the virtual machine has evictionStrategy LiveMigrate but cannot migrate (\(reason))",
                fix: "stop the virtual machine during maintenance, or remove what blocks the migration"
            )
        case .shutsDown:
            if machine.hasController { return nil }
            return .forbidden(
                why: """
                    KubeVirt would shut down the pod's virtual machine, and there is no VirtualMachine object to \
                    restart it
                    """,
                fix: "set evictionStrategy LiveMigrate on the VirtualMachineInstance, or waive this obstacle"
            )
        case .unknown:
            guard let claim = volumes.first(where: { !$0.isForManyNodes })?.claim else { return nil }
            return .forbidden(
                why:
                    "KubeVirt cannot live-migrate the virtual machine, because PVC \(claim) is not ReadWriteMany",
                fix:
                    "if its evictionStrategy is LiveMigrate, stop the VM during maintenance or move its disk to a "
                    + "ReadWriteMany PVC. If the VirtualMachineInstance has no evictionStrategy, waive this "
                    + "obstacle; the VM will restart on another node"
            )
        }
    }

    fileprivate static func judgesOwnSuccessor(in webhook: String) -> EvictionRisk {
        .forbidden(
            why:
                "the pod is the only backend of webhook \(webhook), which is needed to create or schedule the replacement pod",
            fix: "exclude the pod's namespace from the webhook, or add a second replica on another node"
        )
    }

    fileprivate static func stuckAttachment(on node: String) -> EvictionRisk {
        .forbidden(
            why: "its volume fails to detach from \(node), so the replacement pod would get a Multi-Attach error",
            fix: "resolve the detachError of that VolumeAttachment: \(command: "kubectl describe volumeattachments")"
        )
    }

    fileprivate static func onlyReplica(of volume: String) -> EvictionRisk {
        .forbidden(
            why:
                "the only replica of volume \(volume) is on this machine, so the pod cannot start elsewhere and "
                + "Longhorn blocks the drain",
            fix:
                "scale the workload to 0 during maintenance, and set Longhorn's node-drain-policy to allow-if-replica-is-stopped"
        )
    }
}

extension Volume {
    /// True for a local volume without node affinity. `ReadWriteMany` volumes are excluded, because they are assumed to
    /// be shares mounted on every node.
    fileprivate var isUnpinnedLocal: Bool { isLocal && nodeAffinity.isEmpty && !isForManyNodes }

    /// The name of the bound PersistentVolume. Nil if the claim is not bound.
    fileprivate var boundName: String? { if case .bound(let name) = binding { name } else { nil } }
}

extension Pod {
    /// Looks up the pod's claims, and returns the first value that is found.
    fileprivate func firstValue(in byClaim: [ClaimID: String]) -> String? {
        claims.lazy.compactMap { byClaim[ClaimID(namespace: id.namespace, name: $0)] }.first
    }
}
