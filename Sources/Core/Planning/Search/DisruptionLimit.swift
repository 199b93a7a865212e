import ClusterModel

/// How many pods of a group may be down because of evictions. The limit is a PDB, or the default limit that Evenkeel
/// applies to a workload without a PDB.
struct DisruptionLimit {
    /// The PDB's `NAMESPACE/NAME`. If the limit is for workloads without a PDB, this is the display name of those
    /// workloads.
    var name: String
    /// The PDB. Nil if this is the limit that Evenkeel applies to a workload without a PDB.
    var budget: BudgetID?
    var rule: DisruptionBudget.Rule
    var allowed: Int
    var expected: Int
    var healthy: Int
    var desired: Int
    /// The number of running pods that are neither Ready nor terminating.
    var unready: Int
    /// The index of the first pod that is unready or Pending. Nil if there is none.
    var firstUnready: Int?
    /// True if an unready pod may be evicted without counting against the limit.
    var allowsEvictingUnready: Bool
    var isCurrent = true
    /// The kind of controller, such as `Job`, that prevents Kubernetes from computing the PDB's status. Some PDBs need
    /// the desired number of replicas from each selected pod's controller. This kind of controller has no such number.
    /// Nil if the PDB does not have this problem.
    var uncountableKind: String?
    /// For each workload that has a replica count: how many of its pods this disruption limit covers.
    var workloads: [WorkloadID: Int] = [:]
    /// `disruptionsAllowed` from the PDB's status. Nil if the status is missing or outdated.
    var allowedByStatus: Int?

    /// The Kubernetes operator (a controller) that manages the PDB, and relaxes it for the pods of a cordoned node. If
    /// set, all covered pods of one node may be evicted, but only on one node at a time.
    var managingOperator: DisruptionBudget.ManagingOperator?
    /// The Kubernetes operator that manages the PDB. Set only if the operator needs more than a cordon before it
    /// relaxes the PDB.
    var conditionalOperator: DisruptionBudget.ManagingOperator?
    /// The reason why the Kubernetes operator that manages the PDB will not allow an eviction.
    var operatorBlocker: EvictionBlockReason?
    /// A PVC of a virtual machine that only one node can mount. Because of this PVC, the managing Kubernetes operator
    /// cannot live-migrate the virtual machine.
    var exclusiveClaim: ClaimID?

    /// True if several workloads share this limit, for example single-pod workloads behind one Service.
    var isShared = false
    /// How many pods of this limit may be down together on one node. The property `allowed` may be smaller, because it
    /// is also lowered to keep a workload's quorum.
    var allowedOnNode = 0
    /// True if all pods of this limit on one node may stay down during that node's whole maintenance. Their number may
    /// then exceed the property `allowed`.
    var toleratesNodeOutage = false

    /// The index of an unhealthy pod in a workload without a PDB. Normally such a pod uses up the workload's disruption
    /// limit. This property is set only if Evenkeel allows one eviction anyway.
    var unhealthyPod: Int?

    /// How many evictions the limit would allow at once without a waiver. With a waiver, the user overrides the limit,
    /// and the property `allowed` is raised. Nil if there is no such waiver.
    var allowedWithoutWaiver: Int?
    /// The name that the user gives in a waiver to override this limit: the `NAMESPACE/NAME` of the PDB or of the
    /// workload.
    var subject = ""

    var isDefault: Bool { budget == nil }

    /// True if the limit allows no eviction even when all pods are healthy.
    var isImpossible: Bool { desired >= expected && (expected > 0 || !isDefault) }

    /// The maximum number of evictions that the limit allows in a wave with this many eviction rounds.
    func maxEvictions(inRounds rounds: Int) -> Int { managingOperator == nil ? rounds * allowed : 1 }

    /// The number of eviction rounds that this many evictions need. Each round evicts as many pods as the limit allows
    /// at once. Nil if the limit allows no eviction.
    func rounds(for evictions: Int) -> Int? {
        if managingOperator != nil { return 1 }
        return allowed > 0 ? (evictions + allowed - 1) / allowed : nil
    }
}

extension DisruptionLimit {
    /// Creates the disruption limit for a PDB, and computes how many evictions the PDB allows.
    ///
    /// - Parameters:
    ///   - ended: The finished pods that the PDB selects. Lists only pods of controllers without a replica count, such
    ///     as Jobs.
    ///   - absent: The cluster components that are not running. If a Kubernetes operator manages the PDB, the operator
    ///     may depend on these components.
    init(
        _ budget: DisruptionBudget,
        pods: [Int],
        ended: [Int],
        in cluster: Cluster,
        without absent: [UnavailableRequiredComponent]
    ) {
        let counts = DisruptionLimitPodCounts(pods, in: cluster)
        name = "\(budget.id)"
        subject = name
        self.budget = budget.id
        rule = budget.rule
        let count = DisruptionBudgetPodCounts(
            desired: budget.rule.usesControllerScale ? counts.desired : pods.count,
            healthy: counts.healthy
        )
        (expected, healthy) = (count.desired, count.healthy)
        unready = counts.unready
        firstUnready = counts.firstUnready
        desired = budget.rule.desiredHealthy(of: expected)
        // Kubernetes cannot compute this PDB's status if a selected pod's controller has no replica count. Look for
        // such a controller only if the status is missing or outdated. A current status shows that the computation
        // works.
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

    /// Records that a Kubernetes operator will relax the PDB during a drain. If the PDB allows no eviction only because
    /// pods are unhealthy, it still blocks the drain.
    private mutating func delegate(to manager: DisruptionBudget.ManagingOperator) {
        if manager.condition != nil {
            conditionalOperator = manager
        } else if isImpossible || manager.releasesWholeNodes && allowed == 1 {
            self.managingOperator = manager
            allowedByStatus = allowed
            allowed = 1
        }
    }

    /// Creates the limit that Evenkeel applies to a workload without a PDB. The parameter `share` acts like
    /// `maxUnavailable` in a PDB. If several workloads have one common limit, their replicas are added up.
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
            // Several workloads share this disruption limit, and some of them may have no pod at the moment. Find those
            // workloads, because their desired replicas must still be added to the expected pods.
            let empty = members.filter { counts.workloads[$0] == nil }
            expected = empty.reduce(counts.desired) { $0 + (cluster.workloads[$1]?.replicas ?? 0) }
        } else {
            expected = cluster.workloads[workload]?.replicas ?? pods.count
        }
        // This limit is only Evenkeel's default and not a real PDB, so it must not block a node forever. All its pods
        // on one node may therefore be down during that node's maintenance, in any of these cases:
        // - The pods are interchangeable.
        // - All pods of the limit run on that one node.
        // - Several workloads share the limit.
        let home = pods.first.map { cluster.pods[$0].node }
        toleratesNodeOutage =
            isShared || workload.hasInterchangeablePods || pods.allSatisfy { cluster.pods[$0].node == home }
        unready = counts.unready
        firstUnready = counts.firstUnready
        desired = rule.desiredHealthy(of: expected)
        let count = DisruptionBudgetPodCounts(
            desired: expected,
            healthy: healthy,
            nonTerminating: healthy + counts.broken
        )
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
    /// Whether the operator's workload has a second pod for a failover. Also true if this Kubernetes operator needs no
    /// second pod.
    fileprivate func hasPeers(in cluster: Cluster, _ namespace: String) -> Bool {
        guard let peers else { return true }
        let all = cluster.pods.lazy.filter {
            $0.id.namespace == namespace && !$0.isFinished && peers.matches($0.labels)
        }
        return all.prefix(2).count > 1
    }
}

/// The pod counts of one disruption limit.
private struct DisruptionLimitPodCounts {
    /// The sum of the desired replicas of the pods' controllers. Pods without a controller add nothing to the sum.
    var desired = 0
    var healthy = 0
    var unready = 0
    var firstUnready: Int?
    /// The number of pods that are unready or Pending.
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

    /// Adds the desired replicas of `pod`'s workload to the property `desired`. Each workload is added only once. If
    /// the workload has no replica count, adds the parameter `count` instead. `count` is the number of pods with the
    /// same template as `pod`.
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
