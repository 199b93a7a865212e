import ClusterModel

/// Checks quickly whether a PDB or a StatefulSet's pod order blocks a node's drain now. For a blocked node, the run
/// skips the expensive full validation.
///
/// The quick check does not know which findings the user has accepted. So any accepted finding makes the full
/// validation necessary.
struct QuickDrainBlockerCheck {
    fileprivate enum DrainBlockerID: Hashable {
        case budget(BudgetID)
        case workload(WorkloadID)
        /// If this pod were evicted, its StatefulSet would not recreate it yet. The StatefulSet first waits for a pod
        /// with a lower ordinal.
        case order(PodID)
    }

    /// The PDB or other limit that blocks a drain, with the minimum number of evictions that the drain needs.
    struct DrainBlocker: Sendable {
        fileprivate var account: DrainBlockerID
        fileprivate var pods: Int
    }

    private let cluster: WatchedClusterCache
    private let defaultBudget: CountOrPercent?
    /// The number of healthy pods of each workload when the wave began.
    private let healthyBefore: [WorkloadID: Int]
    /// For each disruption limit, such as a PDB: how many of its pods still have to leave the nodes that are being
    /// drained.
    private var pendingEvictions: [DrainBlockerID: Int] = [:]
    private var disruptionsAllowed: [DrainBlockerID: Int]

    /// Prepares the check: counts the evictions that drains in progress still need under each disruption limit, such as
    /// a PDB.
    ///
    /// - Parameter draining: The nodes that still have pods to evict.
    init(
        _ cluster: WatchedClusterCache,
        defaultBudget: CountOrPercent?,
        healthyBefore: [WorkloadID: Int],
        draining: [String]
    ) {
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

    /// Returns the disruption limit, such as a PDB, that blocks the drain of the node. Nil if nothing blocks the drain.
    mutating func blockingLimit(on node: String) -> DrainBlocker? {
        var needed: [DrainBlockerID: Int] = [:]
        for pod in cluster.pods(on: node) {
            if pod.isEvictable, cluster.isBlockedByEarlierOrdinal(pod) {
                return DrainBlocker(account: .order(pod.id), pods: 1)
            }
            for account in limitKeys(of: pod) {
                needed[account, default: 0] += 1
                let blocker = DrainBlocker(account: account, pods: needed[account, default: 1])
                if stillBlocks(blocker) { return blocker }
            }
        }
        return nil
    }

    /// True if `blocker` still blocks the drain. For speed, the node's pods are not counted again.
    mutating func stillBlocks(_ blocker: DrainBlocker) -> Bool {
        if case .order(let id) = blocker.account {
            return cluster.pod(id).map(cluster.isBlockedByEarlierOrdinal) ?? false
        }
        let allowed = disruptionsAllowed[blocker.account] ?? defaultDisruptionsAllowed(of: blocker.account)
        disruptionsAllowed[blocker.account] = allowed
        return allowed <= 0 || pendingEvictions[blocker.account].map { $0 + blocker.pods > allowed } ?? false
    }

    /// Returns the pod's PDBs. Without a PDB, returns Evenkeel's own limit for the workload. Operator-managed PDBs are
    /// left out, because the operator might relax them during the drain.
    private func limitKeys(of pod: Pod) -> [DrainBlockerID] {
        guard pod.isEvictable, pod.isHealthy, pod.phase == .running, !pod.isExemptFromBudgets, pod.owner?.kind != "Job"
        else {
            return []
        }
        let budgets = cluster.budgets(of: pod)
        if !budgets.isEmpty { return budgets.filter { $0.managingOperator == nil }.map { .budget($0.id) } }
        guard defaultBudget != nil, pod.mayBeReplica, let id = pod.workload else { return [] }
        return [.workload(cluster.snapshot.defaultBudgetOwner(of: id))]
    }

    private func defaultDisruptionsAllowed(of account: DrainBlockerID) -> Int {
        guard case .workload(let id) = account, let defaultBudget else { return .max }
        return cluster.allowedEvictions(
            cluster.defaultBudgetReplicas(of: id),
            of: id,
            defaultLimit: defaultBudget,
            healthyAtWaveStart: healthyBefore[id, default: 0]
        )
    }
}
