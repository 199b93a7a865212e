import ClusterModel
import PlanModel

/// How many pods of a group may be down because of evictions. The limit is a PDB, or the default limit that Evenkeel
/// applies to a workload without a PDB.
struct PDBOrDefaultBudget {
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
    /// Set if the PDB selects a pod whose controller has no replica count, such as a `Job`. Kubernetes then cannot
    /// compute the PDB's status.
    var controllerKindWithoutReplicas: String?
    /// Lists only workloads that have a replica count.
    var podCountByWorkload: [WorkloadID: Int] = [:]
    /// `disruptionsAllowed` from the PDB's status. Nil if the status is missing or outdated.
    var allowedByStatus: Int?

    /// The Kubernetes operator that relaxes the PDB when a node is cordoned. It lets one node be drained at a time.
    var managingOperator: DisruptionBudget.ManagingOperator?
    /// The Kubernetes operator that manages the PDB. Set only if the operator needs more than a cordon to relax the
    /// PDB. `ManagingOperator.condition` says what it needs.
    var conditionalOperator: DisruptionBudget.ManagingOperator?
    /// The reason why the Kubernetes operator that manages the PDB will not allow an eviction.
    var operatorBlocker: EvictionBlockReason?
    /// A PVC that prevents the live migration of a virtual machine, because only one node can mount it.
    var claimBlockingMigration: ClaimID?

    /// True if several workloads share this limit, for example single-pod workloads behind one Service.
    var isShared = false
    /// How many pods may be down together on one node. `allowed` can be lower, because it also protects a quorum.
    var allowedOnNode = 0
    /// True if the maintenance of a node may take down all of this limit's pods on that node. Their number may then
    /// exceed `allowed`.
    var toleratesNodeOutage = false
    /// How many pods of this limit go down together in the drain of a single-node cluster. Set only if the limit
    /// forbids that outage.
    var podsDownWithOnlyNode: Int?

    /// The index of an unhealthy pod that does not block the drain. Evenkeel still allows one eviction from its
    /// workload. Only set for workloads without a PDB.
    var toleratedUnhealthyPod: Int?

    /// Set if the limit's pods might need a majority.
    var quorum: QuorumMembers?
    var isQuorumWaived = false

    /// The value of `allowed` before the user overrode this limit. Nil if the user did not override it.
    var allowedWithoutWaiver: Int?
    /// The name that the user writes to override this limit: the `NAMESPACE/NAME` of the PDB or workload.
    var waiverSubject = ""

    var isDefault: Bool { budget == nil }

    /// True if the limit allows no eviction even when all pods are healthy.
    var isImpossible: Bool { desired >= expected && (expected > 0 || !isDefault) }

    /// How many batches these evictions need. For example, 6 evictions need 3 batches if 2 are allowed at once. Nil if
    /// no eviction is allowed.
    func rounds(for evictions: Int) -> Int? {
        if managingOperator != nil { return 1 }
        return allowed > 0 ? (evictions + allowed - 1) / allowed : nil
    }
}

extension PDBOrDefaultBudget {
    /// Creates the disruption limit for a PDB.
    ///
    /// - Parameter finishedPods: The PDB's finished pods of Jobs and other controllers without a replica count.
    init(
        _ budget: DisruptionBudget,
        pods: [Int],
        finishedPods: [Int],
        in cluster: Cluster,
        without unavailableComponents: [UnhealthyDrainCriticalController]
    ) {
        let counts = PodCountsUnderBudget(pods, in: cluster)
        name = "\(budget.id)"
        waiverSubject = name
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
        // Kubernetes cannot compute this PDB's status if a pod's controller has no replica count. A current status
        // rules this problem out. So look for such a controller only without a current status.
        if budget.rule.usesControllerScale, budget.status?.isCurrent != true {
            controllerKindWithoutReplicas =
                counts.controllerKindWithoutReplicas ?? finishedPods.first.flatMap { cluster.pods[$0].owner?.kind }
        }
        isCurrent = controllerKindWithoutReplicas == nil && budget.status?.isCurrent ?? true
        allowedByStatus = isCurrent ? budget.status?.disruptionsAllowed : nil
        allowed = isCurrent ? max(0, count.allowed(by: budget)) : 0
        podCountByWorkload = counts.workloads
        allowedOnNode = allowed
        if podCountByWorkload.count == 1 {
            allowed = cluster.maxConcurrentEvictions(
                allowedByPDB: allowed,
                healthy: healthy,
                workloadOf: cluster.pods[pods[0]]
            )
        }
        allowsEvictingUnready =
            count.allowsEvictingUnready(under: budget) && (isCurrent || budget.unhealthyPodEviction == .alwaysAllow)
        guard let manager = budget.managingOperator, manager.canFailOver(in: cluster, namespace: budget.id.namespace)
        else { return }
        operatorBlocker = cluster.operatorBlocker(of: budget, without: unavailableComponents)
        if operatorBlocker != nil { return }
        claimBlockingMigration = manager.migratesLive ? Self.claimBlockingMigration(of: pods, in: cluster) : nil
        if claimBlockingMigration == nil { delegate(to: manager) }
    }

    /// The limit's pods, if they might need a majority. They are the replicas of one workload such as a StatefulSet, or
    /// single-pod workloads.
    func findQuorum(in cluster: Cluster) -> QuorumMembers? {
        let workloads = podCountByWorkload.keys
        guard let first = workloads.first, managingOperator == nil else { return nil }
        let members =
            workloads.count == 1
            ? cluster.quorumMemberCount(of: first)
            : cluster.formQuorum(workloads, under: budget.flatMap(cluster.budget)) ? workloads.count : nil
        return members.map { QuorumMembers(name: name, healthy: healthy, members: $0) }
    }

    private static func claimBlockingMigration(of pods: [Int], in cluster: Cluster) -> ClaimID? {
        pods.lazy.flatMap { cluster.volumes(of: cluster.pods[$0]) }.first { !$0.isForManyNodes }?.claim
    }

    /// Records that a Kubernetes operator will relax the PDB during a drain. If unhealthy pods have used up the PDB, it
    /// still blocks the drain.
    private mutating func delegate(to manager: DisruptionBudget.ManagingOperator) {
        if manager.condition != nil {
            conditionalOperator = manager
        } else if isImpossible || manager.releasesWholeNodes && allowed == 1 {
            self.managingOperator = manager
            allowedByStatus = allowed
            allowed = 1
        }
    }

    /// True if some pods share a node that they can never leave, and a majority of the replicas is healthy elsewhere.
    private static func keepsMajorityWithoutAnyNode(_ indices: [Int], of replicas: Int, in cluster: Cluster) -> Bool {
        let pods = indices.map { cluster.pods[$0] }.filter(\.isHealthy)
        let most = Dictionary(grouping: pods, by: \.node).values.map(\.count).max() ?? 0
        return most > 1 && 2 * (pods.count - most) > replicas && pods.allSatisfy(cluster.isTiedToNodeByVolume)
    }

    /// Creates Evenkeel's default limit for a workload without a PDB.
    init(_ maxUnavailable: CountOrPercent, of workload: WorkloadID, pods: [Int], in cluster: Cluster) {
        let counts = PodCountsUnderBudget(pods, in: cluster)
        name = cluster.defaultBudgetName(of: workload)
        waiverSubject = "\(workload.namespace)/\(workload.name)"
        rule = .maxUnavailable(maxUnavailable)
        healthy = counts.healthy
        if let groups = cluster.podGroupCounts(ledBy: workload) {
            (expected, healthy) = (groups.desired, groups.healthy)
        } else if let members = cluster.serviceGroups[workload] {
            isShared = true
            // Several workloads share this limit. The expected pod count includes all their desired replicas, even if a
            // workload has no pods now.
            let empty = members.filter { counts.workloads[$0] == nil }
            expected = empty.reduce(counts.desired) { $0 + (cluster.workloads[$1]?.replicas ?? 0) }
        } else {
            expected = cluster.workloads[workload]?.replicas ?? pods.count
        }
        // The workload has no PDB, so Evenkeel applies its own limit. This limit must not block a node forever. So the
        // workload's pods on one node may sometimes all go down together.
        let home = pods.first.map { cluster.pods[$0].node }
        toleratesNodeOutage =
            isShared || workload.hasInterchangeablePods || pods.allSatisfy { cluster.pods[$0].node == home }
            || Self.keepsMajorityWithoutAnyNode(pods, of: expected, in: cluster)
        unready = counts.unready
        firstUnready = counts.firstUnready
        desired = rule.desiredHealthy(of: expected)
        let count = DisruptionBudgetPodCounts(
            desired: expected,
            healthy: healthy,
            nonTerminating: healthy + counts.unreadyOrPending
        )
        allowed = max(0, count.allowedWithoutPDB(limit: maxUnavailable, toleratesUnhealthy: false))
        allowedOnNode = allowed
        if !isShared {
            allowed = cluster.maxConcurrentEvictions(
                allowedByPDB: allowed,
                healthy: healthy,
                workloadOf: cluster.pods[pods[0]]
            )
        }
        allowsEvictingUnready = true
        let leavesBroken = workload.hasInterchangeablePods && !isShared
        if allowed == 0, count.allowedWithoutPDB(limit: maxUnavailable, toleratesUnhealthy: leavesBroken) > 0 {
            allowed = 1
            toleratedUnhealthyPod = firstUnready
        }
    }
}

extension DisruptionBudget.ManagingOperator {
    /// True if the workload has a second pod to fail over to. Also true if this operator needs no failover.
    fileprivate func canFailOver(in cluster: Cluster, namespace: String) -> Bool {
        guard let failoverPeers else { return true }
        let all = cluster.pods.lazy.filter {
            $0.id.namespace == namespace && !$0.isFinished && failoverPeers.matches($0.labels)
        }
        return all.prefix(2).count > 1
    }
}

/// The pod counts of one disruption limit.
private struct PodCountsUnderBudget {
    /// The sum of the desired replicas of the pods' controllers. Pods without a controller add nothing to the sum.
    var desired = 0
    var healthy = 0
    var unready = 0
    var firstUnready: Int?
    var unreadyOrPending = 0
    var controllerKindWithoutReplicas: String?
    var workloads: [WorkloadID: Int] = [:]

    init(_ pods: [Int], in cluster: Cluster) {
        var start = 0
        while start < pods.count {
            var end = start + 1
            while end < pods.count, cluster.pods[pods[end]].sharesTemplate(with: cluster.pods[pods[start]]) { end += 1 }
            for index in pods[start..<end] { countStatus(of: cluster.pods[index], index) }
            addDesiredReplicas(of: cluster.pods[pods[start]], podCount: end - start, in: cluster)
            start = end
        }
    }

    private mutating func countStatus(of pod: Pod, _ index: Int) {
        if pod.isHealthy { healthy += 1 }
        if pod.ready || pod.terminating { return }
        firstUnready = firstUnready ?? index
        unreadyOrPending += 1
        if pod.phase != .pending { unready += 1 }
    }

    /// Adds the replica count of the pod's workload to `desired`, once per workload. If the workload has no replica
    /// count, adds the number of pods instead.
    private mutating func addDesiredReplicas(of pod: Pod, podCount count: Int, in cluster: Cluster) {
        guard let owner = pod.owner else { return }
        if !owner.hasKnownReplicaCount { controllerKindWithoutReplicas = controllerKindWithoutReplicas ?? owner.kind }
        guard let id = pod.workload, let replicas = cluster.workloads[id]?.replicas else {
            desired += count
            return
        }
        if workloads[id] == nil { desired += replicas }
        workloads[id, default: 0] += count
    }
}
