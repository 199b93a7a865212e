import ClusterModel
import Planning

/// Counts how many pods may be evicted right now, so that no disruption limit is exceeded and few evictions are
/// refused.
///
/// The API server enforces PDBs. This type alone enforces two more limits. The first is Evenkeel's default limit for
/// workloads without a PDB. The second applies if the user allows bypassing a PDB: its pods are then deleted only one
/// at a time.
struct AllowedEvictionTracker {
    enum EvictionDecision: Hashable {
        case mayBeEvicted
        /// The PDB allows no disruption, although none of its pods is missing. Only the Kubernetes operator that
        /// manages the pod can relax the PDB or move the pod. Some operators do that when they see an eviction request.
        /// So Evenkeel may send the request anyway.
        case mayAskOperator
        /// The pod may be deleted in spite of its PDBs, because the user has allowed that with a waiver (an accepted
        /// finding). `isRefused` is true if the API server will never allow an eviction of the pod.
        case mayBeDeleted(waiver: String, isRefused: Bool)
        /// The pod must wait, because another pod of its PDB is being deleted. The user allows bypassing this PDB, but
        /// only for one pod at a time.
        case mustWaitForOtherPod
        case mustStay

        /// True if the PDBs do not allow this pod's eviction, and waiting alone will not change that.
        var isBlocked: Bool { self != .mayBeEvicted && self != .mustStay }
    }

    private let cluster: WatchedClusterCache
    private let defaultBudget: CountOrPercent?
    private let waivers: [Waiver]
    /// The number of healthy pods of each workload when the wave began.
    private let healthyBefore: [WorkloadID: Int]
    /// For each cordoned node and each workload: the number of pods that can run only on that node. After their
    /// eviction, these pods stay Pending until the node is uncordoned.
    private let waiting: [String: [WorkloadID: Int]]
    /// For each PDB or workload: counts of the pods that were just evicted. The watch does not show these pods as
    /// terminating yet. The field `staying` counts all of them. The field `healthy` counts those that still appear
    /// healthy.
    private var leaving: [DisruptionLimitKey: (staying: Int, healthy: Int)] = [:]
    private var disruptionsLeft: [DisruptionLimitKey: Int] = [:]
    /// The PDBs that already have one pod chosen for deletion in the current batch of evictions. The user allows
    /// bypassing these PDBs, but only for one pod at a time. So no second pod of these PDBs may be deleted.
    private var exceededBudgets: Set<BudgetID> = []

    private enum DisruptionLimitKey: Hashable {
        case budget(BudgetID)
        case workload(WorkloadID)
    }

    private static let budgetRules: Set<Finding.Rule> = [
        .impossibleBudget, .exhaustedBudget, .unhealthyPods, .uncountedBudget,
    ]

    /// Creates a tracker of the evictions that the disruption limits allow in the cluster's current state.
    ///
    /// - Parameters:
    ///   - waivers: the findings that the user has accepted, without expired ones.
    ///   - healthyBefore: the number of healthy pods of each workload when the wave began.
    ///   - leaving: the pods that are being evicted, by UID. The cluster may still show these pods as healthy.
    ///   - waiting: by cordoned node and workload, the number of pods that stay Pending until that node is uncordoned.
    init(
        _ cluster: WatchedClusterCache,
        defaultBudget: CountOrPercent?,
        waivers: [Waiver] = [],
        healthyBefore: [WorkloadID: Int],
        leaving: [String: PodID],
        waiting: [String: [WorkloadID: Int]] = [:]
    ) {
        self.cluster = cluster
        self.healthyBefore = healthyBefore
        self.defaultBudget = defaultBudget
        self.waivers = waivers
        self.waiting = waiting
        for (uid, id) in leaving {
            guard let pod = cluster.pod(id), pod.uid == uid, !pod.terminating, !pod.isFinished else { continue }
            let accounts =
                cluster.budgets(of: pod).map { DisruptionLimitKey.budget($0.id) }
                + (pod.workload.map { [limitKey(of: $0)] } ?? [])
            for account in accounts {
                self.leaving[account, default: (0, 0)].staying += 1
                if pod.isHealthy { self.leaving[account, default: (0, 0)].healthy += 1 }
            }
        }
    }

    /// Decides whether the pod may be evicted now. If so, uses up one allowed disruption of the pod's PDBs, or of its
    /// workload's default limit.
    mutating func reserveEviction(of pod: Pod) -> EvictionDecision {
        guard pod.phase == .running else { return .mayBeEvicted }
        let budgets = cluster.budgets(of: pod)
        if budgets.isEmpty { return reserveFromDefaultBudget(for: pod) }
        if !pod.ready, budgets.allSatisfy({ count(under: $0).allowsEvictingUnready(under: $0) }) {
            return permission(for: pod, under: budgets)
        }
        for budget in budgets {
            let account = DisruptionLimitKey.budget(budget.id)
            if disruptionsLeft[account] == nil {
                disruptionsLeft[account] = min(
                    count(under: budget).allowed(by: budget),
                    maxEvictions(forWorkloadOf: pod)
                )
            }
            if disruptionsLeft[account, default: 0] <= 0 { return decideForExhaustedBudgets(pod, budgets) }
        }
        for budget in budgets { disruptionsLeft[.budget(budget.id), default: 0] -= 1 }
        return permission(for: pod, under: budgets)
    }

    /// Decides whether the drain evicts the pod or deletes it. The API server always refuses to evict a pod with
    /// several PDBs (HTTP 500). The user can accept that finding with a waiver. The pod is then deleted instead.
    private func permission(for pod: Pod, under budgets: [DisruptionBudget]) -> EvictionDecision {
        guard budgets.count > 1 else { return .mayBeEvicted }
        let subjects = pod.waiverSubjects + budgets.map { "\($0.id)" }
        guard let waiver = waiver(of: [.twoBudgets], subjects) else { return .mayBeEvicted }
        return .mayBeDeleted(waiver: waiver, isRefused: true)
    }

    /// Decides what happens to a pod whose PDBs allow no disruption. If the user has allowed bypassing a PDB, its pods
    /// are deleted one at a time. The next pod is deleted only when the PDB has all its expected pods again.
    private mutating func decideForExhaustedBudgets(_ pod: Pod, _ budgets: [DisruptionBudget]) -> EvictionDecision {
        var reasons: [String] = []
        for budget in budgets where disruptionsLeft[.budget(budget.id)] ?? count(under: budget).allowed(by: budget) <= 0
        {
            if exceededBudgets.contains(budget.id) { return .mustWaitForOtherPod }
            guard hasAllPods(budget) else { return .mustStay }
            guard let waiver = waiver(of: Self.budgetRules, ["\(budget.id)"]) else {
                return budgets.count == 1 && requiresAllPods(budget) ? .mayAskOperator : .mustStay
            }
            reasons.append(waiver)
        }
        if budgets.count > 1, permission(for: pod, under: budgets) == .mayBeEvicted { return .mustStay }
        exceededBudgets.formUnion(budgets.map(\.id))
        return reasons.first.map { .mayBeDeleted(waiver: $0, isRefused: budgets.count > 1) } ?? .mustStay
    }

    private func hasAllPods(_ budget: DisruptionBudget) -> Bool {
        cluster.surplus(under: budget) >= leaving[.budget(budget.id)]?.staying ?? 0
    }

    /// True if the PDB requires every existing pod to be healthy, and the PDB's status is up to date. Such a PDB will
    /// not allow a disruption, however long the run waits.
    private func requiresAllPods(_ budget: DisruptionBudget) -> Bool {
        count(under: budget).spare(under: budget.rule) <= 0 && budget.status?.isCurrent != false
    }

    private func waiver(of rules: Set<Finding.Rule>, _ subjects: [String]) -> String? {
        waivers.first { rules.contains($0.rule) && subjects.contains($0.subject) }.map {
            "\($0.rule.rawValue) of \($0.subject) is waived: \($0.reason)"
        }
    }

    private mutating func reserveFromDefaultBudget(for pod: Pod) -> EvictionDecision {
        guard let defaultBudget, pod.ready, pod.mayBeReplica, let id = pod.workload else {
            return .mayBeEvicted
        }
        let account = limitKey(of: id)
        if disruptionsLeft[account] == nil {
            var count = cluster.defaultBudgetReplicas(of: id)
            count.healthy += podsWaitingForNode(of: id, on: pod.node) - (leaving[account]?.healthy ?? 0)
            let allowed = cluster.allowed(
                count,
                of: id,
                byDefault: defaultBudget,
                before: healthyBefore[id, default: 0]
            )
            disruptionsLeft[account] = allowed <= 0 && mayExceed(account, count.healthy) ? 1 : allowed
        }
        guard disruptionsLeft[account, default: 0] > 0 else { return .mustStay }
        disruptionsLeft[account, default: 0] -= 1
        return .mayBeEvicted
    }

    private func limitKey(of workload: WorkloadID) -> DisruptionLimitKey {
        .workload(cluster.snapshot.defaultBudgetOwner(of: workload))
    }

    /// True if one more pod may be evicted although the workload's default disruption limit is used up. Evenkeel
    /// applies that limit to workloads without a PDB.
    ///
    /// The user must have allowed exceeding the limit with a waiver. The workload must also have as many healthy pods
    /// as when the wave began. The second condition makes the pods leave one at a time.
    private func mayExceed(_ account: DisruptionLimitKey, _ healthy: Int) -> Bool {
        guard case .workload(let id) = account, waiver(of: Self.budgetRules, ["\(id.namespace)/\(id.name)"]) != nil
        else {
            return false
        }
        let members = cluster.snapshot.serviceGroups[id] ?? [id]
        let totalBefore = members.compactMap { healthyBefore[$0] }.reduce(0, +)
        // Some workloads consist of groups, each with a leader pod and worker pods. For such a workload, `healthy` is a
        // number of groups, but `totalBefore` is a number of pods. The two cannot be compared, so the code below counts
        // the healthy pods instead.
        let isGrouped = cluster.snapshot.groupLeaders.contains(id)
        let healthyPods = members.compactMap { cluster.healthyPods[$0] }.reduce(-(leaving[account]?.healthy ?? 0), +)
        return totalBefore > 0 && (isGrouped ? healthyPods : healthy) >= totalBefore
    }

    /// Counts the workload's evicted pods that can run only on `node`. They stay Pending until `node` is uncordoned.
    /// The caller counts these pods as healthy. Otherwise they would use up the disruption limit, and the drain of
    /// `node` would never finish.
    ///
    /// Returns 0 if only one of the workload's several pods needs `node`. The drain evicts that pod last, so it blocks
    /// no other eviction.
    private func podsWaitingForNode(of workload: WorkloadID, on node: String?) -> Int {
        guard let node, let waiting = waiting[node],
            !cluster.snapshot.groupLeaders.contains(cluster.snapshot.defaultBudgetOwner(of: workload))
        else { return 0 }
        return (cluster.snapshot.serviceGroups[workload] ?? [workload]).reduce(0) { sum, member in
            let (count, before) = (waiting[member, default: 0], healthyBefore[member, default: 0])
            let missing = max(0, before - cluster.healthyPods[member, default: 0])
            return count > 1 || before == 1 ? sum + min(count, missing) : sum
        }
    }

    /// Returns how many pods of the workload may be evicted now, so that enough pods stay healthy. For example, a
    /// quorum needs a majority of its pods, and a webhook needs one pod. Exception: one eviction is always allowed if
    /// the workload has as many healthy pods as when the wave began.
    private func maxEvictions(forWorkloadOf pod: Pod) -> Int {
        let kept = cluster.snapshot.podsToKeep(besides: pod)
        guard kept > 0, let id = pod.workload else { return .max }
        let away = leaving[limitKey(of: id)]?.healthy ?? 0
        let healthy = cluster.healthyPods[id, default: 0] - away + podsWaitingForNode(of: id, on: pod.node)
        return max(healthy - kept, healthy >= healthyBefore[id, default: 0] ? 1 : 0)
    }

    /// Counts the pods that the PDB selects. Pods that are being evicted do not count as healthy, even if the cluster
    /// still shows them as healthy.
    private func count(under budget: DisruptionBudget) -> DisruptionBudgetPodCounts {
        var count = cluster.count(under: budget)
        count.healthy -= leaving[.budget(budget.id)]?.healthy ?? 0
        return count
    }
}
