import ClusterModel
import PlanModel

/// Lists all disruption limits, how many evictions each allows, and which limits apply to each pod. A limit is a PDB,
/// or Evenkeel's default limit for a workload without a PDB.
///
/// Follows `pkg/controller/disruption/disruption.go` and `pkg/registry/core/pod/storage/eviction.go` of Kubernetes.
struct PDBOrDefaultBudgetTable {
    private(set) var limits: [PDBOrDefaultBudget] = []
    /// For each disruption limit, such as a PDB: the number of evictions that it allows at once.
    private(set) var allowed: [Int] = []
    /// The indices of the PDBs that a Kubernetes operator manages. These PDBs let Evenkeel drain one whole node at a
    /// time.
    private(set) var perNodeLimits: Set<Int> = []
    /// For each pod: the index of the disruption limit (such as a PDB) that its eviction counts against. -1 if there is
    /// none.
    private var firstLimit: [Int32]
    /// By pod: the limit of its data system, and its further PDBs if the user allows evicting it despite them.
    private var furtherLimitsOfPod: [Int: [Int]] = [:]
    /// For each pod that several PDBs select: these PDBs. The API server refuses to evict such a pod.
    private(set) var overlappingBudgets: [Int: [Int]] = [:]
    /// The indices of the PDBs that select no unfinished pod.
    private(set) var emptyBudgets: [Int] = []

    init(cluster: Cluster, defaultBudget: CountOrPercent?, waivers: ActiveWaivers) {
        let selection = DisruptionBudgetIndex(cluster.budgets)
        var memo = SelectorMatchCache()
        let selecting = cluster.mapByTemplate { memo.selecting($0, selection.budgets) }
        var members: [[Int]] = Array(repeating: [], count: cluster.budgets.count)
        // A finished pod can break the computation of a PDB's status in Kubernetes. This happens if its controller has
        // no replica count, like a Job. So collect these pods too.
        var finishedMembers = members
        for (pod, budgets) in selecting.enumerated() where !budgets.isEmpty {
            if !cluster.pods[pod].isFinished {
                for budget in budgets { members[budget].append(pod) }
            } else if cluster.pods[pod].owner?.hasKnownReplicaCount == false {
                for budget in budgets { finishedMembers[budget].append(pod) }
            }
        }
        let absent = cluster.unavailableComponents
        for (budget, pods) in members.enumerated() {
            if pods.isEmpty { emptyBudgets.append(budget) }
            limits.append(
                PDBOrDefaultBudget(
                    cluster.budgets[budget],
                    pods: pods,
                    finishedPods: finishedMembers[budget],
                    in: cluster,
                    without: absent
                )
            )
        }
        firstLimit = Array(repeating: -1, count: cluster.pods.count)
        let isLimited = cluster.mapByTemplate(\.mayBeReplica)
        let unselected = cluster.templateRanges.filter { isLimited[$0.lowerBound] && selecting[$0.lowerBound].isEmpty }
        let defaults = defaultBudget.map { addDefaults($0, for: unselected, isLimited, in: cluster) } ?? [:]
        for limit in limits.indices where waivers.waivesLimit(of: limits[limit].waiverSubject) {
            limits[limit].allowedWithoutWaiver = limits[limit].allowed
            limits[limit].allowed = max(1, limits[limit].allowed)
        }
        for index in limits.indices {
            guard let quorum = limits[index].findQuorum(in: cluster) else { continue }
            let workloads = limits[index].podCountByWorkload.keys.map { "\($0.namespace)/\($0.name)" }
            limits[index].quorum = quorum
            limits[index].isQuorumWaived = waivers.waives(.lostMajority, workloads + [limits[index].waiverSubject])
        }
        allowed = limits.map(\.allowed)
        perNodeLimits = Set(limits.indices.filter { limits[$0].managingOperator != nil })
        let letsJobsEnd = waivers.policy.jobs.waitsForJobs
        for row in cluster.templateRanges {
            let (pod, budgets) = (cluster.pods[row.lowerBound], selecting[row.lowerBound])
            if letsJobsEnd, pod.owner?.kind == "Job" { continue }
            let own = isLimited[row.lowerBound] ? pod.workload.flatMap { defaults[$0] } : nil
            guard let limit = budgets.first ?? own else { continue }
            for index in row where !cluster.pods[index].isFinished && cluster.pods[index].phase != .pending {
                if budgets.count > 1 {
                    recordOverlap(index, cluster.pods[index], budgets, waivers)
                } else if cluster.pods[index].ready || !limits[limit].allowsEvictingUnready {
                    firstLimit[index] = Int32(limit)
                }
            }
        }
        if let node = cluster.onlyNode { markBudgets(brokenBy: node, in: cluster, waivers) }
        if defaultBudget != nil {
            for members in cluster.sortedDataSystems { addLimit(forDataSystem: members, in: cluster) }
        }
    }

    /// The limit only spreads the evictions over time. The PDBs decide whether a pod may leave at all.
    private mutating func addLimit(forDataSystem members: [WorkloadID], in cluster: Cluster) {
        let pods = cluster.runningPodIndices(of: Set(members)).filter { cluster.pods[$0].ready && firstLimit[$0] >= 0 }
        if pods.isEmpty { return }
        var limit = PDBOrDefaultBudget(
            name: Cluster.name(ofGroup: members),
            rule: .maxUnavailable(.count(1)),
            allowed: 1,
            expected: pods.count,
            healthy: pods.count,
            desired: pods.count - 1,
            unready: 0,
            allowsEvictingUnready: true
        )
        (limit.isShared, limit.toleratesNodeOutage, limit.allowedOnNode) = (true, true, 1)
        for pod in pods { furtherLimitsOfPod[pod, default: []].append(limits.count) }
        limits.append(limit)
        allowed.append(1)
    }

    /// Marks the PDBs that a drain would violate in a one-node cluster. If the user accepts that, all pods of the PDB
    /// are evicted at once.
    private mutating func markBudgets(brokenBy node: String, in cluster: Cluster, _ waivers: ActiveWaivers) {
        var evictions: [Int: Int] = [:]
        for (index, pod) in cluster.pods.enumerated() where pod.isEvictable && !pod.terminating {
            forEachLimit(of: index) { evictions[$0, default: 0] += 1 }
        }
        for (index, count) in evictions where !limits[index].isDefault && count > limits[index].allowedOnNode {
            let limit = limits[index]
            let isWaived = waivers.matchingWaiver(for: .oneNodeBudget, [limit.waiverSubject, node]) != nil
            // This PDB blocks even a single eviction, so it would also block a larger cluster. The normal PDB finding
            // reports it.
            if count == 1, limit.managingOperator == nil, !isWaived || limit.allowedWithoutWaiver != nil { continue }
            limits[index].podsDownWithOnlyNode = count
            limits[index].toleratesNodeOutage = true
            if isWaived, limit.managingOperator == nil { (limits[index].allowed, allowed[index]) = (count, count) }
        }
    }

    /// How many evictions a disruption limit, such as a PDB, allows in this many batches.
    func maxEvictions(_ limit: Int, inRounds rounds: Int) -> Int {
        perNodeLimits.isEmpty || !perNodeLimits.contains(limit) ? rounds * allowed[limit] : 1
    }

    /// How many pods may be down together while one node is in maintenance. `limit` is the index of a PDB or a similar
    /// limit.
    func allowedOnNode(_ limit: Int) -> Int { max(allowed[limit], limits[limit].allowedOnNode) }

    /// Calls `body` with each disruption limit (such as a PDB) that the pod's eviction counts against.
    @inline(__always)
    func forEachLimit(of pod: Int, _ body: (Int) -> Void) {
        if firstLimit[pod] < 0 { return }
        body(Int(firstLimit[pod]))
        if furtherLimitsOfPod.isEmpty { return }
        for limit in furtherLimitsOfPod[pod] ?? [] { body(limit) }
    }

    /// Records a pod that several PDBs select. If the user allows evicting it, the eviction counts against all these
    /// PDBs.
    private mutating func recordOverlap(_ index: Int, _ pod: Pod, _ budgets: [Int], _ waivers: ActiveWaivers) {
        overlappingBudgets[index] = budgets
        let subjects = budgets.map { limits[$0].waiverSubject } + pod.waiverSubjects
        if !waivers.waives(.twoBudgets, subjects) { return }
        firstLimit[index] = Int32(budgets[0])
        furtherLimitsOfPod[index] = Array(budgets.dropFirst())
    }

    /// Adds Evenkeel's default disruption limit for each workload that has a pod without a PDB.
    private mutating func addDefaults(
        _ budget: CountOrPercent,
        for unselected: [Range<Int>],
        _ isLimited: [Bool],
        in cluster: Cluster
    ) -> [WorkloadID: Int] {
        var unprotected: Set<WorkloadID> = []
        for row in unselected where row.contains(where: { !cluster.pods[$0].isFinished }) {
            guard let id = cluster.pods[row.lowerBound].workload else { continue }
            unprotected.insert(cluster.defaultBudgetOwner(of: id))
        }
        var members: [WorkloadID: [Int]] = [:]
        for row in cluster.templateRanges {
            guard isLimited[row.lowerBound], let workload = cluster.pods[row.lowerBound].workload else { continue }
            let id = cluster.defaultBudgetOwner(of: workload)
            let pods = row.filter { !cluster.pods[$0].isFinished }
            if !pods.isEmpty, unprotected.contains(id) { members[id, default: []] += pods }
        }
        var result: [WorkloadID: Int] = [:]
        for (id, pods) in members.sorted(by: { $0.key < $1.key }) {
            for member in cluster.serviceGroups[id] ?? [id] { result[member] = limits.count }
            limits.append(PDBOrDefaultBudget(budget, of: id, pods: pods, in: cluster))
        }
        return result
    }
}
