import ClusterModel
import PlanModel

extension PlanVerifier {
    /// The evictions that each disruption limit allows. A limit is a PDB, or Evenkeel's default limit for a workload
    /// without a PDB. The verifier counts them independently of the planner's search.
    ///
    /// Follows Kubernetes' `pkg/controller/disruption/disruption.go` and `pkg/registry/core/pod/storage/eviction.go`.
    struct DisruptionBudgetCalculator: Sendable {
        /// How many pods may be down at once under one PDB, or under Evenkeel's default limit for a workload without a
        /// PDB.
        struct BudgetStatus: Sendable {
            var name: String
            /// The name that the user writes to override this limit: the `NAMESPACE/NAME` of the PDB or workload.
            var waiverSubject: String
            var allowed: Int
            var isDefault: Bool
            /// True if an unready pod may be evicted without counting against the limit.
            var allowsEvictingUnready: Bool
            /// True if the limit allows no eviction even when all pods are healthy.
            var isImpossible = false
            /// True if the PDB lets all its pods on one node be evicted, but only one node at a time. Applies to some
            /// PDBs that a Kubernetes operator manages.
            var isPerNode = false
            /// How many pods on a single node this disruption limit allows to be down together.
            var allowedOnNode = 0
            /// True if all pods on one node may be down during that node's maintenance.
            var toleratesNodeOutage = false
        }

        enum BudgetCoverageOfPod: Sendable {
            case free
            case counted(limit: Int)
            /// Several PDBs select the pod, so the API server refuses the eviction. The user can allow it anyway. It
            /// then counts against each of the `limits`.
            case several([BudgetID], limits: [Int])
        }

        /// The limits of all PDBs, followed by Evenkeel's default limits for workloads without a PDB.
        private(set) var limits: [BudgetStatus]
        /// For each pod: the disruption limits, such as PDBs, that its eviction counts against.
        private var limitsOfPod: [BudgetCoverageOfPod] = []
        /// By pod: the limit that it shares with the other StatefulSets of its owner, in addition to its own.
        private(set) var dataSystemLimits: [Int: Int] = [:]

        /// Computes how many evictions each PDB or other limit allows. With `letsJobsEnd`, drains wait for Job pods to
        /// finish, so no limit applies to them.
        init(cluster: Cluster, defaultBudget: CountOrPercent?, letsJobsEnd: Bool = false) {
            let selection = DisruptionBudgetIndex(cluster.budgets)
            var memo = SelectorMatchCache()
            let budgetsOfPod = cluster.mapByTemplate { memo.selecting($0, selection.budgets) }
            var allCounts = Array(repeating: PodCountsPerDisruptionBudget(), count: cluster.budgets.count)
            var unprotected: Set<WorkloadID> = []
            for row in cluster.templateRanges {
                let counts = PodCountsPerTemplate(row, in: cluster)
                let budgets = budgetsOfPod[row.lowerBound]
                if counts.pods < row.count, counts.examplePod.owner?.hasKnownReplicaCount == false {
                    for budget in budgets { allCounts[budget].isUncountable = true }
                }
                if counts.pods == 0 { continue }
                for budget in budgets { allCounts[budget].add(counts, in: cluster) }
                if budgets.isEmpty, counts.examplePod.mayBeReplica, let workload = counts.examplePod.workload {
                    unprotected.insert(workload)
                }
            }
            let absent = cluster.unavailableComponents
            limits = zip(cluster.budgets, allCounts).map { budget, limitCounts in
                var limit = BudgetStatus(budget, limitCounts)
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
                    limits.append(BudgetStatus(id, limitCounts, defaultBudget, in: cluster))
                }
            }
            limitsOfPod = Array(repeating: .free, count: cluster.pods.count)
            for row in cluster.templateRanges {
                let pod = cluster.pods[row.lowerBound]
                if letsJobsEnd, pod.owner?.kind == "Job" { continue }
                let defaultLimit =
                    pod.mayBeReplica ? pod.workload.flatMap { defaults[cluster.defaultBudgetOwner(of: $0)] } : nil
                let budgets = budgetsOfPod[row.lowerBound]
                let costs = [false, true].map { selectLimits(isReady: $0, budgets, defaultLimit, of: cluster.budgets) }
                // Skip Pending pods. Their eviction does not count against any disruption limit, such as a PDB.
                for index in row where cluster.pods[index].phase != .pending {
                    limitsOfPod[index] = costs[cluster.pods[index].ready ? 1 : 0]
                }
            }
            for members in defaultBudget == nil ? [] : cluster.sortedDataSystems {
                for pod in cluster.runningPodIndices(of: Set(members)) where cluster.pods[pod].ready {
                    if case .counted = limitsOfPod[pod] { dataSystemLimits[pod] = limits.count }
                }
                let name = Cluster.name(ofGroup: members)
                limits.append(
                    BudgetStatus(
                        name: name,
                        waiverSubject: name,
                        allowed: 1,
                        isDefault: true,
                        allowsEvictingUnready: true
                    )
                )
            }
        }

        /// Creates an instance without any disruption limits, so that every pod may be evicted at any time.
        init(unlimited pods: Int) {
            limits = []
            limitsOfPod = Array(repeating: .free, count: pods)
        }

        /// Returns the pod counts of workloads without a PDB, sorted by workload. Workloads with a shared disruption
        /// limit get one entry, named after the first of them.
        private static func defaultBudgetCounts(
            _ ids: Set<WorkloadID>,
            in cluster: Cluster
        ) -> [(WorkloadID, PodCountsPerDisruptionBudget)] {
            let ids = Set(ids.map { cluster.defaultBudgetOwner(of: $0) })
            var allCounts: [WorkloadID: PodCountsPerDisruptionBudget] = [:]
            for row in cluster.templateRanges {
                guard cluster.pods[row.lowerBound].mayBeReplica, let workload = cluster.pods[row.lowerBound].workload
                else { continue }
                let (id, counts) = (cluster.defaultBudgetOwner(of: workload), PodCountsPerTemplate(row, in: cluster))
                if counts.pods > 0, ids.contains(id) {
                    allCounts[id, default: PodCountsPerDisruptionBudget()].add(counts, in: cluster)
                }
            }
            for id in ids {
                for member in cluster.serviceGroups[id] ?? [] { allCounts[id]?.expect(member, in: cluster) }
            }
            return allCounts.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
        }

        /// Decides which disruption limits a pod's eviction counts against. `defaultLimit` applies only if no PDB
        /// selects the pod.
        private func selectLimits(
            isReady: Bool,
            _ budgets: [Int],
            _ defaultLimit: Int?,
            of all: [DisruptionBudget]
        ) -> BudgetCoverageOfPod {
            func counts(_ limit: Int) -> Bool { isReady || !limits[limit].allowsEvictingUnready }
            if budgets.count > 1 {
                return .several(budgets.map { all[$0].id }, limits: budgets.filter(counts))
            }
            guard let limit = budgets.first ?? defaultLimit, counts(limit) else { return .free }
            return .counted(limit: limit)
        }

        /// The disruption limits, such as PDBs, that the pod's eviction counts against.
        func applicableLimits(for pod: Int) -> BudgetCoverageOfPod { limitsOfPod[pod] }
    }
}

/// Counts of the unfinished pods in one group of replicas.
private struct PodCountsPerTemplate {
    /// The first unfinished replica, or any replica if all are finished.
    let examplePod: Pod
    var pods = 0
    var healthy = 0
    /// The number of pods that are not terminating, healthy or not.
    var nonTerminating = 0
    /// True if all pods are on the same node.
    private(set) var isOnOneNode = true
    /// The node of each healthy pod. It is filled only if the pods have claims.
    private(set) var nodesWithData: [String?] = []

    init(_ row: Range<Int>, in cluster: Cluster) {
        examplePod = cluster.pods[row.first { !cluster.pods[$0].isFinished } ?? row.lowerBound]
        for index in row where !cluster.pods[index].isFinished {
            pods += 1
            if isOnOneNode, cluster.pods[index].node != examplePod.node { isOnOneNode = false }
            if cluster.pods[index].isHealthy {
                healthy += 1
                if !examplePod.claims.isEmpty { nodesWithData.append(cluster.pods[index].node) }
            }
            if !cluster.pods[index].terminating { nonTerminating += 1 }
        }
    }
}

/// Counts of the pods that one disruption limit, such as a PDB, covers.
private struct PodCountsPerDisruptionBudget {
    var healthy = 0
    var pods = 0
    var nonTerminating = 0
    /// The sum of the workloads' desired replicas. For a workload without a replica count, its pods are counted
    /// instead.
    var expected = 0
    /// True if `expected` cannot be computed: some pod's controller might have no replica count.
    var isUncountable = false
    /// True if a pod has a volume that only one node can mount. Such a volume prevents the live migration of a virtual
    /// machine that runs in the pod.
    var hasVolumeForOneNode = false
    /// The node on which all counted pods run. Nil if they run on several nodes.
    private var onlyNode: String?
    private var podsWithDataByNode: [String?: Int] = [:]
    private var known: Set<WorkloadID> = []
    /// The first pod that was counted.
    private var examplePod: Pod?

    /// Lowers the `allowed` evictions so that a workload keeps its quorum, or a webhook keeps at least one pod.
    func cappedForQuorum(_ allowed: Int, in cluster: Cluster) -> Int {
        guard known.count == 1, let examplePod else { return allowed }
        return cluster.maxConcurrentEvictions(allowedByPDB: allowed, healthy: healthy, workloadOf: examplePod)
    }

    /// True if all pods are on one node.
    var isOnOneNode: Bool { pods == 0 || onlyNode != nil }

    /// True if volumes tie several pods to one node, and the loss of no node takes the majority.
    func survivesEachNode(in cluster: Cluster) -> Bool {
        let counts = podsWithDataByNode.values
        return counts.contains { $0 > 1 } && counts.allSatisfy { healthy - $0 > expected / 2 }
            && examplePod.map(cluster.isTiedToNodeByVolume) == true
    }

    mutating func add(_ counts: PodCountsPerTemplate, in cluster: Cluster) {
        let pod = counts.examplePod
        examplePod = examplePod ?? pod
        let isAtHome = counts.isOnOneNode && (pods == 0 || onlyNode == pod.node)
        onlyNode = isAtHome ? pod.node : nil
        for node in counts.nodesWithData { podsWithDataByNode[node, default: 0] += 1 }
        pods += counts.pods
        healthy += counts.healthy
        nonTerminating += counts.nonTerminating
        if !hasVolumeForOneNode, !pod.claims.isEmpty {
            hasVolumeForOneNode = cluster.volumes(of: pod).contains { !$0.isForManyNodes }
        }
        guard let owner = pod.owner else { return }
        if !owner.hasKnownReplicaCount { isUncountable = true }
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

    /// Adds the desired replicas of a workload to the expected number of pods, even if the workload has no pod at the
    /// moment.
    mutating func expect(_ id: WorkloadID, in cluster: Cluster) {
        if known.insert(id).inserted { expected += cluster.workloads[id]?.replicas ?? 0 }
    }
}

extension PlanVerifier.DisruptionBudgetCalculator.BudgetStatus {
    fileprivate init(_ budget: DisruptionBudget, _ limitCounts: PodCountsPerDisruptionBudget) {
        let expected = budget.rule.usesControllerScale ? limitCounts.expected : limitCounts.pods
        let desired = budget.rule.desiredHealthy(of: expected)
        let isCurrent = budget.status?.isCurrent ?? !(budget.rule.usesControllerScale && limitCounts.isUncountable)
        let ceiling = isCurrent ? budget.status?.disruptionsAllowed ?? .max : 0
        name = "\(budget.id)"
        waiverSubject = name
        allowed = expected > 0 ? max(0, min(limitCounts.healthy - desired, ceiling)) : 0
        isImpossible = desired >= expected
        isDefault = false
        switch budget.unhealthyPodEviction {
        case .alwaysAllow: allowsEvictingUnready = true
        case .ifHealthyBudget: allowsEvictingUnready = isCurrent && limitCounts.healthy >= desired && desired > 0
        }
    }

    /// Some Kubernetes operators relax their PDB when a node is cordoned. For such a PDB, allows draining one whole
    /// node at a time. The operator needs a second pod for the failover.
    fileprivate mutating func delegateToOperator(
        of budget: DisruptionBudget,
        in cluster: Cluster,
        without absent: [UnhealthyDrainCriticalController]
    ) {
        guard let manager = budget.managingOperator, manager.condition == nil else { return }
        guard isImpossible || manager.releasesWholeNodes && allowed == 1 else { return }
        let peers = manager.failoverPeers.map { peers in
            cluster.pods.count { $0.id.namespace == budget.id.namespace && !$0.isFinished && peers.matches($0.labels) }
        }
        if let peers, peers < 2 { return }
        if cluster.operatorBlocker(of: budget, without: absent) != nil { return }
        allowed = 1
        isPerNode = true
    }

    fileprivate init(
        _ workload: WorkloadID,
        _ limitCounts: PodCountsPerDisruptionBudget,
        _ budget: CountOrPercent,
        in cluster: Cluster
    ) {
        let groups = cluster.podGroupCounts(ledBy: workload)
        let (expected, healthy) = groups.map { ($0.desired, $0.healthy) } ?? (limitCounts.expected, limitCounts.healthy)
        name = cluster.defaultBudgetName(of: workload)
        waiverSubject = "\(PodID(namespace: workload.namespace, name: workload.name))"
        let maxUnavailable = budget.roundedUp(of: expected)
        let isShared = groups == nil && cluster.serviceGroups[workload] != nil
        // Evenkeel's own limit for workloads without a PDB must not block a drain forever. For example, if all pods run
        // on one node, they may go down together.
        toleratesNodeOutage =
            isShared || workload.hasInterchangeablePods || limitCounts.isOnOneNode
            || limitCounts.survivesEachNode(in: cluster)
        // Allow one eviction in spite of unhealthy pods, if all replicas exist and half are healthy. At least two must
        // be healthy, so that one keeps serving.
        let hasEnough = healthy >= max(2, (expected + 1) / 2) && limitCounts.nonTerminating >= expected
        let keepsOne = !isShared && workload.hasInterchangeablePods && hasEnough
        allowedOnNode = max(keepsOne ? min(1, maxUnavailable) : 0, maxUnavailable - max(0, expected - healthy))
        allowed = isShared ? allowedOnNode : limitCounts.cappedForQuorum(allowedOnNode, in: cluster)
        isDefault = true
        allowsEvictingUnready = true
    }
}
