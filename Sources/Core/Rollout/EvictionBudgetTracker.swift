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
        case mayBeAsked
        /// Past what the API server would allow, by this waiver; `isRefused` where it never allows an eviction.
        case mayBeDeleted(waiver: String, isRefused: Bool)
        /// Another pod under the same waived budget goes first.
        case mustFollow
        case mustStay

        /// No budget lets the pod go, and none will by waiting alone.
        var isHeld: Bool { self != .mayBeEvicted && self != .mustStay }
    }

    private let view: LiveCluster
    private let defaultBudget: CountOrPercent?
    private let waivers: [Waiver]
    /// How many healthy pods workloads had when the wave began.
    private let before: [WorkloadID: Int]
    /// By node: how many pods of a workload can only come back there.
    private let waiting: [String: [WorkloadID: Int]]
    /// Pods on their way out that the view still shows as staying, and as healthy, for each account.
    private var leaving: [DisruptionLimitKey: (staying: Int, healthy: Int)] = [:]
    private var left: [DisruptionLimitKey: Int] = [:]
    /// Budgets past which a pod is let go in this round.
    private var overdrawn: Set<BudgetID> = []

    private enum DisruptionLimitKey: Hashable {
        case budget(BudgetID)
        case workload(WorkloadID)
    }

    private static let budgetRules: Set<Finding.Rule> = [
        .impossibleBudget, .spentBudget, .unhealthyPods, .uncountedBudget,
    ]

    /// - Parameters:
    ///   - waivers: those that hold now.
    ///   - before: how many healthy pods workloads had when the wave began.
    ///   - leaving: pods by UID that are on their way out though the view may still show them healthy.
    ///   - waiting: by node that is out, how many pods of a workload are away as long as the node.
    init(
        _ view: LiveCluster,
        defaultBudget: CountOrPercent?,
        waivers: [Waiver] = [],
        before: [WorkloadID: Int],
        leaving: [String: PodID],
        waiting: [String: [WorkloadID: Int]] = [:]
    ) {
        self.view = view
        self.before = before
        self.defaultBudget = defaultBudget
        self.waivers = waivers
        self.waiting = waiting
        for (uid, id) in leaving {
            guard let pod = view.pod(id), pod.uid == uid, !pod.terminating, !pod.isFinished else { continue }
            let accounts =
                view.budgets(of: pod).map { DisruptionLimitKey.budget($0.id) }
                + (pod.workload.map { [account(of: $0)] } ?? [])
            for account in accounts {
                self.leaving[account, default: (0, 0)].staying += 1
                if pod.isHealthy { self.leaving[account, default: (0, 0)].healthy += 1 }
            }
        }
    }

    /// Whether the pod may be asked to leave now; takes it off the account if so.
    mutating func spend(on pod: Pod) -> EvictionDecision {
        guard pod.phase == .running else { return .mayBeEvicted }
        let budgets = view.budgets(of: pod)
        if budgets.isEmpty { return spendDefault(on: pod) }
        if !pod.ready, budgets.allSatisfy({ count(under: $0).freesUnready(under: $0) }) {
            return permission(for: pod, under: budgets)
        }
        for budget in budgets {
            let account = DisruptionLimitKey.budget(budget.id)
            if left[account] == nil { left[account] = min(count(under: budget).allowed(by: budget), spared(like: pod)) }
            if left[account, default: 0] <= 0 { return pastBudgets(pod, budgets) }
        }
        for budget in budgets { left[.budget(budget.id), default: 0] -= 1 }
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
    private mutating func pastBudgets(_ pod: Pod, _ budgets: [DisruptionBudget]) -> EvictionDecision {
        var reasons: [String] = []
        for budget in budgets where left[.budget(budget.id)] ?? count(under: budget).allowed(by: budget) <= 0 {
            if overdrawn.contains(budget.id) { return .mustFollow }
            guard isWhole(budget) else { return .mustStay }
            guard let waiver = waiver(of: Self.budgetRules, ["\(budget.id)"]) else {
                return budgets.count == 1 && isFull(budget) ? .mayBeAsked : .mustStay
            }
            reasons.append(waiver)
        }
        if budgets.count > 1, permission(for: pod, under: budgets) == .mayBeEvicted { return .mustStay }
        overdrawn.formUnion(budgets.map(\.id))
        return reasons.first.map { .mayBeDeleted(waiver: $0, isRefused: budgets.count > 1) } ?? .mustStay
    }

    private func isWhole(_ budget: DisruptionBudget) -> Bool {
        view.surplus(under: budget) >= leaving[.budget(budget.id)]?.staying ?? 0
    }

    /// It keeps every pod that there is, and the controller has counted so: waiting alone brings no room.
    private func isFull(_ budget: DisruptionBudget) -> Bool {
        count(under: budget).spare(under: budget.rule) <= 0 && budget.status?.isCurrent != false
    }

    private func waiver(of rules: Set<Finding.Rule>, _ subjects: [String]) -> String? {
        waivers.first { rules.contains($0.rule) && subjects.contains($0.subject) }.map {
            "\($0.rule.rawValue) of \($0.subject) is waived: \($0.reason)"
        }
    }

    private mutating func spendDefault(on pod: Pod) -> EvictionDecision {
        guard let defaultBudget, pod.ready, pod.mayBeReplica, let id = pod.workload else {
            return .mayBeEvicted
        }
        let account = account(of: id)
        if left[account] == nil {
            var count = view.defaultCount(of: id)
            count.healthy += absentPods(of: id, on: pod.node) - (leaving[account]?.healthy ?? 0)
            let room = view.allowed(count, of: id, byDefault: defaultBudget, before: before[id, default: 0])
            left[account] = room <= 0 && mayOverdraw(account, count.healthy) ? 1 : room
        }
        guard left[account, default: 0] > 0 else { return .mustStay }
        left[account, default: 0] -= 1
        return .mayBeEvicted
    }

    private func account(of workload: WorkloadID) -> DisruptionLimitKey {
        .workload(view.picture.defaultBudgetOwner(of: workload))
    }

    /// With a waiver one pod goes at a time, and the next only once as many are healthy as when the wave began.
    private func mayOverdraw(_ account: DisruptionLimitKey, _ healthy: Int) -> Bool {
        guard case .workload(let id) = account, waiver(of: Self.budgetRules, ["\(id.namespace)/\(id.name)"]) != nil
        else {
            return false
        }
        let members = view.picture.partners[id] ?? [id]
        let healthyBefore = members.compactMap { before[$0] }.reduce(0, +)
        // Nobody has counted whole groups then.
        let isGrouped = view.picture.groupLeaders.contains(id)
        let healthyPods = members.compactMap { view.healthyPods[$0] }.reduce(-(leaving[account]?.healthy ?? 0), +)
        return healthyBefore > 0 && (isGrouped ? healthyPods : healthy) >= healthyBefore
    }

    /// Pods that wait for this node: the others there have to leave, or they never come back.
    ///
    /// A single one of several is the last to go, and no reason to hurry those before it.
    private func absentPods(of workload: WorkloadID, on node: String?) -> Int {
        guard let node, let waiting = waiting[node],
            !view.picture.groupLeaders.contains(view.picture.defaultBudgetOwner(of: workload))
        else { return 0 }
        return (view.picture.partners[workload] ?? [workload]).reduce(0) { sum, member in
            let (count, before) = (waiting[member, default: 0], before[member, default: 0])
            let missing = max(0, before - view.healthyPods[member, default: 0])
            return count > 1 || before == 1 ? sum + min(count, missing) : sum
        }
    }

    /// How many pods of the workload may leave beside those that have to stay. One may where none is missing.
    private func spared(like pod: Pod) -> Int {
        let kept = view.picture.podsToKeep(besides: pod)
        guard kept > 0, let id = pod.workload else { return .max }
        let away = leaving[account(of: id)]?.healthy ?? 0
        let healthy = view.healthyPods[id, default: 0] - away + absentPods(of: id, on: pod.node)
        return max(healthy - kept, healthy >= before[id, default: 0] ? 1 : 0)
    }

    /// Without those that are about to leave.
    private func count(under budget: DisruptionBudget) -> ReplicaCount {
        var count = view.count(under: budget)
        count.healthy -= leaving[.budget(budget.id)]?.healthy ?? 0
        return count
    }
}
