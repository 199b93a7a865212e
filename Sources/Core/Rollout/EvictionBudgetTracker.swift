import ClusterModel
import Planning

/// How many pods may be asked to leave right now, so that no budget is overdrawn and hardly any eviction refused.
///
/// The API server has the last word on budgets of its own; on the policy's default budget, and past a budget that a
/// waiver names, this ledger has it.
struct EvictionBudgetTracker {
    enum EvictionDecision: Hashable {
        case mayBeEvicted
        /// Its budget is whole and has no room: only an operator can lift it, or move the pod, and some do so when asked.
        case mayAskOperator
        /// Past what the API server would allow, by this waiver; `isRefused` where it never allows an eviction.
        case mayBeDeleted(waiver: String, isRefused: Bool)
        /// Another pod under the same waived budget goes first.
        case mustWaitForOtherPod
        case mustStay

        /// No budget lets the pod go, and none will by waiting alone.
        var isBlocked: Bool { self != .mayBeEvicted && self != .mustStay }
    }

    private let cluster: LiveCluster
    private let defaultBudget: CountOrPercent?
    private let waivers: [Waiver]
    /// How many healthy pods workloads had when the wave began.
    private let healthyBefore: [WorkloadID: Int]
    /// By node: how many pods of a workload can only come back there.
    private let waiting: [String: [WorkloadID: Int]]
    /// Pods on their way out that the view still shows as staying, and as healthy, for each account.
    private var leaving: [DisruptionLimitKey: (staying: Int, healthy: Int)] = [:]
    private var disruptionsLeft: [DisruptionLimitKey: Int] = [:]
    /// Budgets past which a pod is let go in this round.
    private var exceededBudgets: Set<BudgetID> = []

    private enum DisruptionLimitKey: Hashable {
        case budget(BudgetID)
        case workload(WorkloadID)
    }

    private static let budgetRules: Set<Finding.Rule> = [
        .impossibleBudget, .exhaustedBudget, .unhealthyPods, .uncountedBudget,
    ]

    /// - Parameters:
    ///   - waivers: those that hold now.
    ///   - before: how many healthy pods workloads had when the wave began.
    ///   - leaving: pods by UID that are on their way out though the view may still show them healthy.
    ///   - waiting: by node that is out, how many pods of a workload are away as long as the node.
    init(
        _ cluster: LiveCluster,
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

    /// Whether the pod may be asked to leave now; takes it off the account if so.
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

    /// The API server answers 500 for a pod under several budgets, for ever.
    private func permission(for pod: Pod, under budgets: [DisruptionBudget]) -> EvictionDecision {
        guard budgets.count > 1 else { return .mayBeEvicted }
        let subjects = pod.waiverSubjects + budgets.map { "\($0.id)" }
        guard let waiver = waiver(of: [.twoBudgets], subjects) else { return .mayBeEvicted }
        return .mayBeDeleted(waiver: waiver, isRefused: true)
    }

    /// A waived budget lets one pod go at a time, and the next only once as many are there as it expects.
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

    /// It keeps every pod that there is, and the controller has counted so: waiting alone brings no room.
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

    /// With a waiver one pod goes at a time, and the next only once as many are healthy as when the wave began.
    private func mayExceed(_ account: DisruptionLimitKey, _ healthy: Int) -> Bool {
        guard case .workload(let id) = account, waiver(of: Self.budgetRules, ["\(id.namespace)/\(id.name)"]) != nil
        else {
            return false
        }
        let members = cluster.snapshot.serviceGroups[id] ?? [id]
        let totalBefore = members.compactMap { healthyBefore[$0] }.reduce(0, +)
        // Nobody has counted whole groups then.
        let isGrouped = cluster.snapshot.groupLeaders.contains(id)
        let healthyPods = members.compactMap { cluster.healthyPods[$0] }.reduce(-(leaving[account]?.healthy ?? 0), +)
        return totalBefore > 0 && (isGrouped ? healthyPods : healthy) >= totalBefore
    }

    /// Pods that wait for this node: the others there have to leave, or they never come back.
    ///
    /// A single one of several is the last to go, and no reason to hurry those before it.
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

    /// How many pods of the workload may leave beside those that have to stay. One may where none is missing.
    private func maxEvictions(forWorkloadOf pod: Pod) -> Int {
        let kept = cluster.snapshot.podsToKeep(besides: pod)
        guard kept > 0, let id = pod.workload else { return .max }
        let away = leaving[limitKey(of: id)]?.healthy ?? 0
        let healthy = cluster.healthyPods[id, default: 0] - away + podsWaitingForNode(of: id, on: pod.node)
        return max(healthy - kept, healthy >= healthyBefore[id, default: 0] ? 1 : 0)
    }

    /// Without those that are about to leave.
    private func count(under budget: DisruptionBudget) -> ReplicaCount {
        var count = cluster.count(under: budget)
        count.healthy -= leaving[.budget(budget.id)]?.healthy ?? 0
        return count
    }
}
