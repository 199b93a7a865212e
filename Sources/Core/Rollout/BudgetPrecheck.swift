import ClusterModel

/// What budgets and the order of StatefulSets let go at this moment: a node that needs more would be refused, so no proof is
/// asked for.
///
/// A node that passes here may still be refused. With waivers only the proof can tell.
struct BudgetPrecheck {
    fileprivate enum PrecheckDisruptionLimitKey: Hashable {
        case budget(BudgetID)
        case workload(WorkloadID)
        /// A StatefulSet that would not make this pod again yet.
        case order(PodID)
    }

    /// What keeps a node: at least so many of its pods need room of one account.
    struct BlockingDisruptionLimit: Sendable {
        fileprivate var account: PrecheckDisruptionLimitKey
        fileprivate var pods: Int
    }

    private let view: LiveCluster
    private let defaultBudget: CountOrPercent?
    /// How many healthy pods workloads had when the wave began.
    private let before: [WorkloadID: Int]
    /// Pods that have still to leave the nodes that are being emptied.
    private var promised: [PrecheckDisruptionLimitKey: Int] = [:]
    private var rooms: [PrecheckDisruptionLimitKey: Int]

    /// - Parameter draining: nodes that pods have still to leave.
    init(_ view: LiveCluster, defaultBudget: CountOrPercent?, before: [WorkloadID: Int], draining: [String]) {
        (self.view, self.defaultBudget, self.before) = (view, defaultBudget, before)
        rooms = view.picture.budgets.reduce(into: [:]) { $0[.budget($1.id)] = $1.status?.disruptionsAllowed }
        for node in draining {
            for pod in view.pods(on: node) {
                for account in accounts(of: pod) { promised[account, default: 0] += 1 }
            }
        }
    }

    /// Nil where nothing keeps the node.
    mutating func hold(on node: String) -> BlockingDisruptionLimit? {
        var needed: [PrecheckDisruptionLimitKey: Int] = [:]
        for pod in view.pods(on: node) {
            if pod.isEvictable, view.isBehindAnother(pod) {
                return BlockingDisruptionLimit(account: .order(pod.id), pods: 1)
            }
            for account in accounts(of: pod) {
                needed[account, default: 0] += 1
                let hold = BlockingDisruptionLimit(account: account, pods: needed[account, default: 1])
                if lasts(hold) { return hold }
            }
        }
        return nil
    }

    /// Whether it keeps its node now, if the pods there still need as much.
    mutating func lasts(_ hold: BlockingDisruptionLimit) -> Bool {
        if case .order(let id) = hold.account { return view.pod(id).map(view.isBehindAnother) ?? false }
        let room = rooms[hold.account] ?? room(of: hold.account)
        rooms[hold.account] = room
        return room <= 0 || promised[hold.account].map { $0 + hold.pods > room } ?? false
    }

    /// Those whose room the pod takes when it leaves. A budget that an operator keeps may be lifted in time.
    private func accounts(of pod: Pod) -> [PrecheckDisruptionLimitKey] {
        guard pod.isEvictable, pod.isHealthy, pod.phase == .running, !pod.startsFirst, pod.owner?.kind != "Job" else {
            return []
        }
        let budgets = view.budgets(of: pod)
        if !budgets.isEmpty { return budgets.filter { $0.keeper == nil }.map { .budget($0.id) } }
        guard defaultBudget != nil, pod.mayBeReplica, let id = pod.workload else { return [] }
        return [.workload(view.picture.defaultBudgetOwner(of: id))]
    }

    private func room(of account: PrecheckDisruptionLimitKey) -> Int {
        guard case .workload(let id) = account, let defaultBudget else { return .max }
        return view.allowed(view.defaultCount(of: id), of: id, byDefault: defaultBudget, before: before[id, default: 0])
    }
}
