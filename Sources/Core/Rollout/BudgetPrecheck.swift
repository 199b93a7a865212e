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

    private let cluster: LiveCluster
    private let defaultBudget: CountOrPercent?
    /// How many healthy pods workloads had when the wave began.
    private let healthyBefore: [WorkloadID: Int]
    /// Pods that have still to leave the nodes that are being emptied.
    private var pendingEvictions: [PrecheckDisruptionLimitKey: Int] = [:]
    private var disruptionsAllowed: [PrecheckDisruptionLimitKey: Int]

    /// - Parameter draining: nodes that pods have still to leave.
    init(_ cluster: LiveCluster, defaultBudget: CountOrPercent?, healthyBefore: [WorkloadID: Int], draining: [String]) {
        (self.cluster, self.defaultBudget, self.healthyBefore) = (cluster, defaultBudget, healthyBefore)
        disruptionsAllowed = cluster.snapshot.budgets.reduce(into: [:]) {
            $0[.budget($1.id)] = $1.status?.disruptionsAllowed
        }
        for node in draining {
            for pod in cluster.pods(on: node) {
                for account in limitKeys(of: pod) { pendingEvictions[account, default: 0] += 1 }
            }
        }
    }

    /// Nil where nothing keeps the node.
    mutating func blockingLimit(on node: String) -> BlockingDisruptionLimit? {
        var needed: [PrecheckDisruptionLimitKey: Int] = [:]
        for pod in cluster.pods(on: node) {
            if pod.isEvictable, cluster.isBlockedByEarlierOrdinal(pod) {
                return BlockingDisruptionLimit(account: .order(pod.id), pods: 1)
            }
            for account in limitKeys(of: pod) {
                needed[account, default: 0] += 1
                let blocker = BlockingDisruptionLimit(account: account, pods: needed[account, default: 1])
                if stillBlocks(blocker) { return blocker }
            }
        }
        return nil
    }

    /// Whether it keeps its node now, if the pods there still need as much.
    mutating func stillBlocks(_ blocker: BlockingDisruptionLimit) -> Bool {
        if case .order(let id) = blocker.account {
            return cluster.pod(id).map(cluster.isBlockedByEarlierOrdinal) ?? false
        }
        let allowed = disruptionsAllowed[blocker.account] ?? defaultDisruptionsAllowed(of: blocker.account)
        disruptionsAllowed[blocker.account] = allowed
        return allowed <= 0 || pendingEvictions[blocker.account].map { $0 + blocker.pods > allowed } ?? false
    }

    /// Those whose room the pod takes when it leaves. A budget that an operator keeps may be lifted in time.
    private func limitKeys(of pod: Pod) -> [PrecheckDisruptionLimitKey] {
        guard pod.isEvictable, pod.isHealthy, pod.phase == .running, !pod.startsFirst, pod.owner?.kind != "Job" else {
            return []
        }
        let budgets = cluster.budgets(of: pod)
        if !budgets.isEmpty { return budgets.filter { $0.managingOperator == nil }.map { .budget($0.id) } }
        guard defaultBudget != nil, pod.mayBeReplica, let id = pod.workload else { return [] }
        return [.workload(cluster.snapshot.defaultBudgetOwner(of: id))]
    }

    private func defaultDisruptionsAllowed(of account: PrecheckDisruptionLimitKey) -> Int {
        guard case .workload(let id) = account, let defaultBudget else { return .max }
        return cluster.allowed(
            cluster.defaultBudgetReplicas(of: id),
            of: id,
            byDefault: defaultBudget,
            before: healthyBefore[id, default: 0]
        )
    }
}
