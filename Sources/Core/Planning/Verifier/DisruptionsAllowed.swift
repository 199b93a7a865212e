import ClusterModel

extension PlanVerifier {
    /// What budgets let go at once, counted as the disruption controller and the eviction API count.
    ///
    /// Source: Kubernetes' `pkg/controller/disruption/disruption.go` and `pkg/registry/core/pod/storage/eviction.go`.
    struct DisruptionsAllowed: Sendable {
        /// How many pods of one budget, or of one workload by the policy's default, may be down at once.
        struct BudgetAllowance: Sendable {
            var name: String
            /// What a waiver calls it: `NAMESPACE/NAME` of the budget or workload.
            var subject: String
            var allowed: Int
            var isDefault: Bool
            /// A running pod that is not ready may go without being counted.
            var allowsEvictingUnready: Bool
            /// Its rule lets nothing go, however healthy its pods are.
            var isImpossible = false
            /// Kept by an operator that lets one node go at a time, with all of its pods.
            var isPerNode = false
            /// How many pods of one node may be away together.
            var allowedOnNode = 0
            /// All pods that it counts on a node may be away as long as the node.
            var toleratesNodeOutage = false
        }

        enum EvictionCost: Sendable {
            case free
            case counted(limit: Int)
            /// Several budgets select the pod, and the API server refuses; the limits that count it under a waiver.
            case several([BudgetID], limits: [Int])
        }

        /// One for each budget, then the defaults.
        private(set) var limits: [BudgetAllowance]
        /// By pod.
        private var evictions: [EvictionCost] = []

        /// - Parameter letsJobsEnd: pods of Jobs are waited for, and ask no budget when they end.
        init(cluster: Cluster, defaultBudget: CountOrPercent?, letsJobsEnd: Bool = false) {
            let selection = DisruptionBudgetIndex(cluster.budgets)
            var memo = SelectorMatchCache()
            let budgetsOfPod = cluster.mapByTemplate { memo.selecting($0, selection.budgets) }
            var allCounts = Array(repeating: VerifierDisruptionPodCounts(), count: cluster.budgets.count)
            var unprotected: Set<WorkloadID> = []
            for row in cluster.templateRanges {
                let counts = TemplatePodCounts(row, in: cluster)
                let budgets = budgetsOfPod[row.lowerBound]
                if counts.pods < row.count, counts.first.owner?.isCountable == false {
                    for budget in budgets { allCounts[budget].isUncountable = true }
                }
                if counts.pods == 0 { continue }
                for budget in budgets { allCounts[budget].add(counts, in: cluster) }
                if budgets.isEmpty, counts.first.mayBeReplica, let workload = counts.first.workload {
                    unprotected.insert(workload)
                }
            }
            let absent = cluster.unavailableComponents
            limits = zip(cluster.budgets, allCounts).map { budget, limitCounts in
                var limit = BudgetAllowance(budget, limitCounts)
                limit.allowedOnNode = limit.allowed
                limit.allowed = limitCounts.cappedForQuorum(limit.allowed, in: cluster)
                let isStuck = budget.managingOperator?.migratesLive == true && limitCounts.hasVolumeForOneNode
                if !isStuck { limit.delegateToOperator(of: budget, in: cluster, without: absent) }
                return limit
            }
            var defaults: [WorkloadID: Int] = [:]
            if let defaultBudget {
                for (id, limitCounts) in Self.defaultBudgetCounts(unprotected, in: cluster) {
                    defaults[id] = limits.count
                    limits.append(BudgetAllowance(id, limitCounts, defaultBudget, in: cluster))
                }
            }
            evictions = Array(repeating: .free, count: cluster.pods.count)
            for row in cluster.templateRanges {
                let pod = cluster.pods[row.lowerBound]
                if letsJobsEnd, pod.owner?.kind == "Job" { continue }
                let own = pod.mayBeReplica ? pod.workload.flatMap { defaults[cluster.defaultBudgetOwner(of: $0)] } : nil
                let budgets = budgetsOfPod[row.lowerBound]
                let costs = [false, true].map { cost(isReady: $0, budgets, own, of: cluster.budgets) }
                // One that never ran is nobody's loss and asks no budget.
                for index in row where cluster.pods[index].phase != .pending {
                    evictions[index] = costs[cluster.pods[index].ready ? 1 : 0]
                }
            }
        }

        /// Where there is neither a budget nor a default.
        init(unlimited pods: Int) {
            limits = []
            evictions = Array(repeating: .free, count: pods)
        }

        /// The workloads that the policy's default stands for, in order; of partners, the one that stands for all.
        private static func defaultBudgetCounts(
            _ ids: Set<WorkloadID>,
            in cluster: Cluster
        ) -> [(WorkloadID, VerifierDisruptionPodCounts)] {
            let ids = Set(ids.map { cluster.defaultBudgetOwner(of: $0) })
            var allCounts: [WorkloadID: VerifierDisruptionPodCounts] = [:]
            for row in cluster.templateRanges {
                guard cluster.pods[row.lowerBound].mayBeReplica, let workload = cluster.pods[row.lowerBound].workload
                else { continue }
                let (id, counts) = (cluster.defaultBudgetOwner(of: workload), TemplatePodCounts(row, in: cluster))
                if counts.pods > 0, ids.contains(id) {
                    allCounts[id, default: VerifierDisruptionPodCounts()].add(counts, in: cluster)
                }
            }
            for id in ids {
                for member in cluster.serviceGroups[id] ?? [] { allCounts[id]?.expect(member, in: cluster) }
            }
            return allCounts.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
        }

        /// - Parameter own: the default that counts the pod.
        private func cost(isReady: Bool, _ budgets: [Int], _ own: Int?, of all: [DisruptionBudget]) -> EvictionCost {
            func counts(_ limit: Int) -> Bool { isReady || !limits[limit].allowsEvictingUnready }
            if budgets.count > 1 {
                return .several(budgets.map { all[$0].id }, limits: budgets.filter(counts))
            }
            guard let limit = budgets.first ?? own, counts(limit) else { return .free }
            return .counted(limit: limit)
        }

        /// What the eviction of a pod costs.
        func eviction(of pod: Int) -> EvictionCost { evictions[pod] }
    }
}

/// The unfinished pods of a row of twins, counted.
private struct TemplatePodCounts {
    /// The first that is not finished; any if all are.
    let first: Pod
    var pods = 0
    var healthy = 0
    /// Those that nobody has asked to leave, healthy or not.
    var nonTerminating = 0
    /// All of them stand on the node of the first.
    private(set) var isOnOneNode = true

    init(_ row: Range<Int>, in cluster: Cluster) {
        first = cluster.pods[row.first { !cluster.pods[$0].isFinished } ?? row.lowerBound]
        for index in row where !cluster.pods[index].isFinished {
            pods += 1
            if isOnOneNode, cluster.pods[index].node != first.node { isOnOneNode = false }
            if cluster.pods[index].isHealthy { healthy += 1 }
            if !cluster.pods[index].terminating { nonTerminating += 1 }
        }
    }
}

/// Pods under one limit.
private struct VerifierDisruptionPodCounts {
    var healthy = 0
    var pods = 0
    var nonTerminating = 0
    /// The replicas of every workload among the pods; a pod whose workload has no such number stands for itself, and one
    /// without a controller for nothing.
    var expected = 0
    /// A controller among theirs cannot be asked for its scale, as far as is known here.
    var isUncountable = false
    /// The work of such a pod cannot go on elsewhere before it has ended here.
    var hasVolumeForOneNode = false
    /// The only node that has any of them; nil where there are several.
    private var onlyNode: String?
    private var known: Set<WorkloadID> = []
    /// The first of them.
    private var example: Pod?

    /// What may leave at once of pods that may need a majority, or must not all be away.
    func cappedForQuorum(_ allowed: Int, in cluster: Cluster) -> Int {
        guard known.count == 1, let example else { return allowed }
        return cluster.maxConcurrentEvictions(allowed, of: healthy, like: example)
    }

    /// Whether they stand on one node.
    var isOnOneNode: Bool { pods == 0 || onlyNode != nil }

    mutating func add(_ counts: TemplatePodCounts, in cluster: Cluster) {
        let pod = counts.first
        example = example ?? pod
        let isAtHome = counts.isOnOneNode && (pods == 0 || onlyNode == pod.node)
        onlyNode = isAtHome ? pod.node : nil
        pods += counts.pods
        healthy += counts.healthy
        nonTerminating += counts.nonTerminating
        if !hasVolumeForOneNode, !pod.claims.isEmpty {
            hasVolumeForOneNode = cluster.volumes(of: pod).contains { !$0.isForManyNodes }
        }
        guard let owner = pod.owner else { return }
        if !owner.isCountable { isUncountable = true }
        if let id = pod.workload {
            if known.contains(id) { return }
            if let replicas = cluster.workloads[id]?.replicas {
                known.insert(id)
                expected += replicas
                return
            }
        }
        expected += counts.pods
    }

    /// Counts the replicas of a workload also where none of its pods is left.
    mutating func expect(_ id: WorkloadID, in cluster: Cluster) {
        if known.insert(id).inserted { expected += cluster.workloads[id]?.replicas ?? 0 }
    }
}

extension PlanVerifier.DisruptionsAllowed.BudgetAllowance {
    fileprivate init(_ budget: DisruptionBudget, _ limitCounts: VerifierDisruptionPodCounts) {
        let expected = budget.rule.usesControllerScale ? limitCounts.expected : limitCounts.pods
        let desired = budget.rule.desiredHealthy(of: expected)
        let isCurrent = budget.status?.isCurrent ?? !(budget.rule.usesControllerScale && limitCounts.isUncountable)
        let ceiling = isCurrent ? budget.status?.disruptionsAllowed ?? .max : 0
        name = "\(budget.id)"
        subject = name
        allowed = expected > 0 ? max(0, min(limitCounts.healthy - desired, ceiling)) : 0
        isImpossible = desired >= expected
        isDefault = false
        switch budget.unhealthyPodEviction {
        case .alwaysAllow: allowsEvictingUnready = true
        case .ifHealthyBudget: allowsEvictingUnready = isCurrent && limitCounts.healthy >= desired && desired > 0
        }
    }

    /// A budget that its operator lifts for a node, unless the work has nowhere to go.
    fileprivate mutating func delegateToOperator(
        of budget: DisruptionBudget,
        in cluster: Cluster,
        without absent: [UnavailableComponent]
    ) {
        guard let manager = budget.managingOperator, manager.condition == nil else { return }
        guard isImpossible || manager.releasesWholeNodes && allowed == 1 else { return }
        let peers = manager.peers.map { peers in
            cluster.pods.count { $0.id.namespace == budget.id.namespace && !$0.isFinished && peers.matches($0.labels) }
        }
        if let peers, peers < 2 { return }
        if cluster.operatorBlocker(of: budget, without: absent) != nil { return }
        allowed = 1
        isPerNode = true
    }

    fileprivate init(
        _ workload: WorkloadID,
        _ limitCounts: VerifierDisruptionPodCounts,
        _ budget: CountOrPercent,
        in cluster: Cluster
    ) {
        let groups = cluster.groups(ledBy: workload)
        let (expected, healthy) = groups.map { ($0.desired, $0.healthy) } ?? (limitCounts.expected, limitCounts.healthy)
        name = cluster.defaultBudgetName(of: workload)
        subject = "\(PodID(namespace: workload.namespace, name: workload.name))"
        let maxUnavailable = budget.roundedUp(of: expected)
        let isShared = groups == nil && cluster.serviceGroups[workload] != nil
        // It holds where nobody asked for it, and is not to keep a node in service whose pods serve nowhere else.
        toleratesNodeOutage = isShared || workload.hasInterchangeablePods || limitCounts.isOnOneNode
        // All pods are there, but up to half are broken: the default then keeps one healthy pod of a Deployment beside the one
        // that moves.
        let hasEnough = healthy >= max(2, (expected + 1) / 2) && limitCounts.nonTerminating >= expected
        let keepsOne = !isShared && workload.hasInterchangeablePods && hasEnough
        allowedOnNode = max(keepsOne ? min(1, maxUnavailable) : 0, maxUnavailable - max(0, expected - healthy))
        allowed = isShared ? allowedOnNode : limitCounts.cappedForQuorum(allowedOnNode, in: cluster)
        isDefault = true
        allowsEvictingUnready = true
    }
}
