import ClusterModel

/// How many pods of one budget, or of one workload by the policy's default, may be down by eviction at once.
struct DisruptionLimit {
    /// A budget's `NAMESPACE/NAME`, or the workload and how many others share its default.
    var name: String
    /// Nil for a default.
    var budget: BudgetID?
    var rule: DisruptionBudget.Rule
    var allowed: Int
    var expected: Int
    var healthy: Int
    var desired: Int
    /// Pods that run, are not on their way out, and are not ready.
    var unready: Int
    /// The first pod that is not ready, or has not started yet, by its index; nil where there is none.
    var firstUnready: Int?
    /// A running pod that is not ready may go without being counted.
    var allowsEvictingUnready: Bool
    var isCurrent = true
    /// A kind of its pods' controllers that does not say how many pods it wants, where the budget has to know.
    var uncountableKind: String?
    /// How many pods it selects of each workload that can be given more of them.
    var workloads: [WorkloadID: Int] = [:]
    /// What the status allows, if there is a current one.
    var allowedByStatus: Int?

    /// An operator that lets a node go by itself: the budget is no matter of pods then, but of nodes, one at a time.
    var managingOperator: DisruptionBudget.ManagingOperator?
    /// An operator that lifts the budget, but for no cordon.
    var conditionalOperator: DisruptionBudget.ManagingOperator?
    /// Why its operator lets nothing go.
    var operatorBlocker: OperatorPDBBlockReason?
    /// What keeps its operator from moving the work: a claim for one node at a time.
    var exclusiveClaim: ClaimID?

    /// It counts several workloads that serve together.
    var isShared = false
    /// How many pods of one node it lets be away together: those that have to stay of several nodes are no reason to keep one.
    var allowedOnNode = 0
    /// All of its pods on a node may be away as long as the node, however few may go at once.
    var toleratesNodeOutage = false

    /// A pod that is broken already, by its index, though the default lets a healthy one go beside it.
    var unhealthyPod: Int?

    /// What it would allow without the waiver that frees it; nil without one.
    var allowedWithoutWaiver: Int?
    /// What a waiver names: the budget's `NAMESPACE/NAME`, or that of the workload.
    var subject = ""

    var isDefault: Bool { budget == nil }

    /// No state of its pods allows an eviction.
    var isImpossible: Bool { desired >= expected && (expected > 0 || !isDefault) }

    /// How much of it a wave may spend.
    func maxEvictions(inRounds rounds: Int) -> Int { managingOperator == nil ? rounds * allowed : 1 }

    /// Rounds that `evictions` take; nothing allowed takes for ever.
    func rounds(for evictions: Int) -> Int? {
        if managingOperator != nil { return 1 }
        return allowed > 0 ? (evictions + allowed - 1) / allowed : nil
    }
}

extension DisruptionLimit {
    /// - Parameters:
    ///   - ended: finished pods that it selects, and whose controllers do not say how many pods they want.
    ///   - absent: programs of the cluster that are not at work.
    init(
        _ budget: DisruptionBudget,
        pods: [Int],
        ended: [Int],
        in cluster: Cluster,
        without absent: [UnavailableComponent]
    ) {
        let counts = DisruptionLimitPodCounts(pods, in: cluster)
        name = "\(budget.id)"
        subject = name
        self.budget = budget.id
        rule = budget.rule
        let count = ReplicaCount(
            desired: budget.rule.usesControllerScale ? counts.desired : pods.count,
            healthy: counts.healthy
        )
        (expected, healthy) = (count.desired, count.healthy)
        unready = counts.unready
        firstUnready = counts.firstUnready
        desired = budget.rule.desiredHealthy(of: expected)
        // What the controller has counted can be counted.
        if budget.rule.usesControllerScale, budget.status?.isCurrent != true {
            uncountableKind = counts.uncountableKind ?? ended.first.flatMap { cluster.pods[$0].owner?.kind }
        }
        isCurrent = uncountableKind == nil && budget.status?.isCurrent ?? true
        allowedByStatus = isCurrent ? budget.status?.disruptionsAllowed : nil
        allowed = isCurrent ? max(0, count.allowed(by: budget)) : 0
        workloads = counts.workloads
        allowedOnNode = allowed
        if workloads.count == 1 {
            allowed = cluster.maxConcurrentEvictions(allowed, of: healthy, like: cluster.pods[pods[0]])
        }
        allowsEvictingUnready =
            count.allowsEvictingUnready(under: budget) && (isCurrent || budget.unhealthyPodEviction == .alwaysAllow)
        guard let manager = budget.managingOperator, manager.hasPeers(in: cluster, budget.id.namespace) else { return }
        operatorBlocker = cluster.operatorBlocker(of: budget, without: absent)
        if operatorBlocker != nil { return }
        exclusiveClaim = manager.migratesLive ? Self.exclusiveClaim(of: pods, in: cluster) : nil
        if exclusiveClaim == nil { delegate(to: manager) }
    }

    private static func exclusiveClaim(of pods: [Int], in cluster: Cluster) -> ClaimID? {
        pods.lazy.flatMap { cluster.volumes(of: cluster.pods[$0]) }.first { !$0.isForManyNodes }?.claim
    }

    /// What is spent because a pod is broken is no matter of the operator.
    private mutating func delegate(to manager: DisruptionBudget.ManagingOperator) {
        if manager.condition != nil {
            conditionalOperator = manager
        } else if isImpossible || manager.releasesWholeNodes && allowed == 1 {
            self.managingOperator = manager
            allowedByStatus = allowed
            allowed = 1
        }
    }

    /// The policy's default, as a `maxUnavailable` of the workload's replicas, and those of its partners.
    init(_ share: CountOrPercent, of workload: WorkloadID, pods: [Int], in cluster: Cluster) {
        let counts = DisruptionLimitPodCounts(pods, in: cluster)
        name = cluster.defaultBudgetName(of: workload)
        subject = "\(workload.namespace)/\(workload.name)"
        rule = .maxUnavailable(share)
        healthy = counts.healthy
        if let groups = cluster.groups(ledBy: workload) {
            (expected, healthy) = (groups.desired, groups.healthy)
        } else if let members = cluster.serviceGroups[workload] {
            isShared = true
            // One of them may have lost its only pod.
            let empty = members.filter { counts.workloads[$0] == nil }
            expected = empty.reduce(counts.desired) { $0 + (cluster.workloads[$1]?.replicas ?? 0) }
        } else {
            expected = cluster.workloads[workload]?.replicas ?? pods.count
        }
        // Nobody asked for this budget. It is to keep pods that serve elsewhere, or may be needed for a majority.
        let home = pods.first.map { cluster.pods[$0].node }
        toleratesNodeOutage =
            isShared || workload.hasInterchangeablePods || pods.allSatisfy { cluster.pods[$0].node == home }
        unready = counts.unready
        firstUnready = counts.firstUnready
        desired = rule.desiredHealthy(of: expected)
        let count = ReplicaCount(desired: expected, healthy: healthy, nonTerminating: healthy + counts.broken)
        allowed = max(0, count.allowed(byDefault: share, leavesBroken: false))
        allowedOnNode = allowed
        if !isShared { allowed = cluster.maxConcurrentEvictions(allowed, of: healthy, like: cluster.pods[pods[0]]) }
        allowsEvictingUnready = true
        let leavesBroken = workload.hasInterchangeablePods && !isShared
        if allowed == 0, count.allowed(byDefault: share, leavesBroken: leavesBroken) > 0 {
            allowed = 1
            unhealthyPod = firstUnready
        }
    }
}

extension DisruptionBudget.ManagingOperator {
    /// Whether there is a pod that can take the work over.
    fileprivate func hasPeers(in cluster: Cluster, _ namespace: String) -> Bool {
        guard let peers else { return true }
        let all = cluster.pods.lazy.filter {
            $0.id.namespace == namespace && !$0.isFinished && peers.matches($0.labels)
        }
        return all.prefix(2).count > 1
    }
}

/// The pods of a limit, counted.
private struct DisruptionLimitPodCounts {
    /// By their controllers; pods without one are wanted by nobody.
    var desired = 0
    var healthy = 0
    var unready = 0
    var firstUnready: Int?
    /// Those that are not ready, or have not started yet.
    var broken = 0
    var uncountableKind: String?
    var workloads: [WorkloadID: Int] = [:]

    init(_ pods: [Int], in cluster: Cluster) {
        var start = 0
        while start < pods.count {
            var end = start + 1
            while end < pods.count, cluster.pods[pods[end]].sharesTemplate(with: cluster.pods[pods[start]]) { end += 1 }
            for index in pods[start..<end] { countStatus(of: cluster.pods[index], index) }
            add(cluster.pods[pods[start]], end - start, in: cluster)
            start = end
        }
    }

    private mutating func countStatus(of pod: Pod, _ index: Int) {
        if pod.isHealthy { healthy += 1 }
        if pod.ready || pod.terminating { return }
        firstUnready = firstUnready ?? index
        broken += 1
        if pod.phase != .pending { unready += 1 }
    }

    /// Counts twins by their controller.
    private mutating func add(_ pod: Pod, _ count: Int, in cluster: Cluster) {
        guard let owner = pod.owner else { return }
        if !owner.isCountable { uncountableKind = uncountableKind ?? owner.kind }
        guard let id = pod.workload, let replicas = cluster.workloads[id]?.replicas else {
            desired += count
            return
        }
        if workloads[id] == nil { desired += replicas }
        workloads[id, default: 0] += count
    }
}
