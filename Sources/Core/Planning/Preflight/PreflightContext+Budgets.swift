import ClusterModel
import PlanModel

extension PreflightContext {
    /// The name of a PDB or other disruption limit for a message, with its `minAvailable` or `maxUnavailable`.
    func title(of limit: PDBOrDefaultBudget) -> LocalizableMessage {
        let rule: LocalizableMessage = wording.translate("(\(limit.rule))")
        if !limit.isDefault { return "\(wording.shortBudget) \(limit.name) \(rule)" }
        return "Evenkeel's default \(wording.limit) for \(limit.name)\(limit.isShared ? " combined" : "") \(rule)"
    }

    /// Builds the advice for relaxing a disruption limit, such as a PDB, so that `pods` pods may be down at once. Adds
    /// a warning if the workload would then lose its quorum.
    func fixToAllow(podsDown pods: Int, under limit: PDBOrDefaultBudget, _ workload: WorkloadID?) -> LocalizableMessage
    {
        let members = limit.quorum?.members ?? workload.flatMap { cluster.quorumMemberCount(of: $0) } ?? 0
        let change = budgetChange(pods, under: limit, workload)
        if 2 * (members - pods) <= members && members > 0 {
            return advice(change + ", although the workload would then lose quorum", patching: limit, nil)
        }
        return advice(change, patching: limit, fieldsToAllow(podsDown: pods, under: limit))
    }

    /// Tells the user how to let `pods` pods be down at once. A Kubernetes workload without a PDB should get one,
    /// because `--default-budget` would affect all workloads.
    private func budgetChange(
        _ pods: Int,
        under limit: PDBOrDefaultBudget,
        _ workload: WorkloadID?
    ) -> LocalizableMessage {
        if !limit.isDefault {
            return "relax the \(wording.budget) \(limit.name) to allow \(pods) unavailable at a time"
        }
        if workload?.kind == WorkloadID.serviceKind { return "allow \(pods) unavailable with --default-budget \(pods)" }
        return "give \(limit.name) a PDB with maxUnavailable \(pods)"
    }

    /// True if the pod's workload can be scaled down by one replica, and its disruption limits, such as PDBs, still
    /// allow an eviction afterwards.
    func canScaleDown(workloadOf index: Int) -> Bool {
        guard let workload = indexed.pod(index).workload, workload.hasInterchangeablePods,
            let replicas = cluster.workloads[workload]?.replicas, replicas > 2
        else { return false }
        var allowsEviction = true
        ledger.forEachLimit(of: index) { limit in
            let budget = ledger.limits[limit]
            let scaledDown = DisruptionBudgetPodCounts(desired: budget.expected - 1, healthy: budget.healthy - 1)
            if scaledDown.spare(under: budget.rule) <= 0 { allowsEviction = false }
        }
        return allowsEviction
    }

    /// True if one more replica of the pod would fit on another node now.
    func canScheduleReplica(of pod: Int) -> Bool {
        eligibleNodes(forReplicaOf: pod).contains { node in
            node != indexed.initialNode[pod] && hasFreeCapacity(node, for: pod) && !hasConflict(pod, on: node)
        }
    }

    private func eligibleNodes(forReplicaOf index: Int) -> [Int] {
        var pod = indexed.pod(index)
        if pod.claims.isEmpty { return indexed.nodeFilters.nodes(for: index) }
        // Ignore the PVCs that belong to this pod alone, because a new replica would get its own. Only volumes that
        // replicas share restrict where a new replica can run.
        let (reusesNames, claimPrefix) = (pod.owner?.reusesNames == true, "\(pod.id.name)-")
        pod.claims.removeAll { reusesNames || $0.hasPrefix(claimPrefix) }
        if cluster.volumes(of: pod).contains(where: \.attachesToOneNode) { return [] }
        return SchedulerNodeFilters(cluster.withPods([pod]), isOpen: indexed.isSchedulable).nodes(for: 0)
    }

    private func hasFreeCapacity(_ node: Int, for pod: Int) -> Bool {
        indexed.resources.indices.allSatisfy { resource in
            let requested = indexed.requests[pod, resource]
            return requested <= 0 || requested <= indexed.capacity[node, resource] - indexed.load[node, resource]
        }
    }

    /// True if anti-affinity or a used host port keeps the pod off the node.
    private func hasConflict(_ pod: Int, on node: Int) -> Bool {
        let kind = indexed.relations.ruleSets[Int(indexed.relations.ruleSetOfPod[pod])]
        return (kind.antiAffinityCounters + kind.hostPortCounters).contains { counter in
            let slot = indexed.relations.countIndex(counter, node)
            return slot >= 0 && indexed.initial.counts[slot] > 0
        }
    }
}
