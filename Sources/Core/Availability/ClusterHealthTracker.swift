package import ClusterModel

/// The current health of one workload, PDB or node.
package struct ClusterObjectHealth: Hashable, Sendable {
    package enum ObjectID: Hashable, Sendable {
        case workload(WorkloadID)
        case budget(BudgetID)
        case node(String)
    }

    package var subject: ObjectID
    package var healthy: Int
    package var wanted: Int
    /// The workloads whose pods a PDB selects, sorted.
    package var workloads: [WorkloadID] = []
    package var zone: String?
    /// True for a node that is cordoned.
    package var isCordoned = false
}

/// Counts the healthy pods of each workload and PDB, and tracks which nodes are Ready.
///
/// The counts are updated incrementally, so the cost of a change does not depend on the size of the cluster.
package struct ClusterHealthTracker: Sendable {
    private struct PodEntry: Sendable {
        var uid: String
        var workload: WorkloadID?
        var isReady: Bool
        var isReachable: Bool
        var isFinished: Bool
        var labels: Labels

        var isHealthy: Bool { isReady && isReachable }
    }

    private struct PDBPodCounts: Sendable {
        var healthy = 0
        /// The number of unfinished pods under the PDB, by workload. Bare pods have the key nil.
        ///
        /// A workload with 0 pods keeps its entry. Without the entry, a violated PDB would look like a deleted PDB.
        var pods: [WorkloadID?: Int] = [:]
    }

    private var podEntries: [PodID: PodEntry] = [:]
    private var replicas: [WorkloadID: Int?] = [:]
    private var healthy: [WorkloadID: Int] = [:]
    private var unfinishedPodCounts: [WorkloadID: Int] = [:]
    private var budgets: [String: [BudgetID: DisruptionBudget]] = [:]
    private var selections: [BudgetID: PDBPodCounts] = [:]
    private var inNamespace: [String: Set<PodID>] = [:]
    private var nodes: [String: (ready: Bool, zone: String?, isCordoned: Bool)] = [:]
    private let services: [WorkloadID: ServiceOfOnePod]
    private let servicesByWorkload: [WorkloadID: [ServiceOfOnePod]]
    private var touched: Set<ClusterObjectHealth.ObjectID> = []

    /// Counts the healthy pods in a snapshot.
    ///
    /// - Parameter guarded: the known workloads of each PDB. A workload might have no pods now, so pod labels cannot
    ///   link it to its PDB.
    package init(_ cluster: Cluster, guarded: [BudgetID: [WorkloadID]] = [:]) {
        services = Dictionary(cluster.servicesOfOnePod.values.map { ($0.reportedID, $0) }) { $1 }
        servicesByWorkload = Dictionary(grouping: services.values, by: \.workload)
        for node in cluster.nodes { apply(.node(node)) }
        for workload in cluster.workloads.values { apply(.workload(workload)) }
        for pod in cluster.pods { apply(.pod(pod)) }
        for budget in cluster.budgets { apply(.budget(budget)) }
        for (budget, workloads) in guarded {
            for workload in workloads where unfinishedPodCounts[workload, default: 0] == 0 {
                selections[budget]?.pods[workload] = 0
            }
        }
    }

    package mutating func apply(_ change: ClusterChange) {
        switch change {
        case .node(let node):
            nodes[node.name] = (node.ready, node.zone, node.unschedulable)
            touched.insert(.node(node.name))
        case .nodeGone(let name):
            nodes[name] = nil
            touched.insert(.node(name))
        case .pod(let pod): put(pod)
        case .podGone(let id, let uid): if podEntries[id]?.uid == uid { remove(id) }
        case .workload(let workload): setReplicas(workload.replicas, of: workload.id)
        case .workloadGone(let id):
            replicas[id] = nil
            touch(id)
        case .budget(let budget): put(budget)
        case .budgetGone(let id):
            budgets[id.namespace]?[id] = nil
            selections[id] = nil
            touched.insert(.budget(id))
        case .volume, .volumeGone, .volumeLimits, .devices, .namespace, .namespaceGone, .leaders,
            .effectiveServerVersion, .serverVersion,
            .quotas:
            break
        }
    }

    /// Notes whether connections to a Ready pod work. It counts as healthy only if they do.
    package mutating func setReachable(_ isReachable: Bool, pod: PodID, uid: String) {
        guard var entry = podEntries[pod], entry.uid == uid, entry.isReachable != isReachable else { return }
        count(entry, pod, by: -1)
        entry.isReachable = isReachable
        podEntries[pod] = entry
        count(entry, pod, by: 1)
    }

    /// The current health of all workloads, PDBs and nodes, in no particular order.
    package var currentHealth: [ClusterObjectHealth] {
        let subjects =
            (Array(replicas.keys) + Array(services.keys)).map { ClusterObjectHealth.ObjectID.workload($0) }
            + selections.keys.map { .budget($0) }
            + nodes.keys.map { .node($0) }
        return subjects.compactMap(objectHealth)
    }

    /// Returns the health of each object that might have changed since the last call. A deleted object has counts of 0.
    package mutating func changes() -> [ClusterObjectHealth] {
        defer { touched = [] }
        return touched.map { objectHealth($0) ?? ClusterObjectHealth(subject: $0, healthy: 0, wanted: 0) }
    }
}

// MARK: - Reading

extension ClusterHealthTracker {
    /// Returns the current health of a workload, PDB or node. Nil if the object does not exist, or is a workload
    /// without a replica count.
    private func objectHealth(_ subject: ClusterObjectHealth.ObjectID) -> ClusterObjectHealth? {
        switch subject {
        case .workload(let id):
            guard let wanted = replicas[id].flatMap(\.self) ?? services[id].map(wantedPods) else { return nil }
            return ClusterObjectHealth(subject: subject, healthy: healthy[id, default: 0], wanted: wanted)
        case .node(let name):
            return nodes[name].map {
                ClusterObjectHealth(
                    subject: subject,
                    healthy: $0.ready ? 1 : 0,
                    wanted: 1,
                    zone: $0.zone,
                    isCordoned: $0.isCordoned
                )
            }
        case .budget(let id):
            guard let budget = budgets[id.namespace]?[id], let selection = selections[id] else { return nil }
            let expected = expectedPods(selection)
            return ClusterObjectHealth(
                subject: subject,
                healthy: selection.healthy,
                // If the PDB's `expectedPods` is 0, no pod needs to be healthy, whatever its `minAvailable` says.
                wanted: expected > 0 ? budget.rule.desiredHealthy(of: expected) : 0,
                workloads: selection.pods.filter { exists($0.key, pods: $0.value) }.keys.compactMap(\.self).sorted()
            )
        }
    }

    /// Services are not watched. One without a pod is taken as deleted or changed, unless its workload lacks a pod too.
    private func wantedPods(of service: ServiceOfOnePod) -> Int {
        let id = service.workload
        let size = replicas[id].flatMap(\.self) ?? (unfinishedPodCounts[id, default: 0] > 0 ? service.workloadSize : 0)
        return healthy[service.reportedID, default: 0] > 0 || healthy[id, default: 0] < size ? 1 : 0
    }

    private func exists(_ workload: WorkloadID?, pods: Int) -> Bool {
        pods > 0 || workload.map { replicas[$0] != nil } ?? false
    }

    /// Sums the desired replicas of the PDB's workloads, as the disruption controller does. If a workload has no
    /// replica count, its selected pods are counted instead.
    private func expectedPods(_ selection: PDBPodCounts) -> Int {
        selection.pods.reduce(0) { sum, entry in
            let replicas = entry.key.flatMap { self.replicas[$0].flatMap(\.self) }
            return sum + (replicas ?? entry.value)
        }
    }
}

// MARK: - Counting

extension ClusterHealthTracker {
    private mutating func put(_ pod: Pod) {
        let isReachable = podEntries[pod.id].map { $0.uid != pod.uid || $0.isReachable || !pod.isHealthy } ?? true
        if podEntries[pod.id] != nil { remove(pod.id) }
        let member = PodEntry(
            uid: pod.uid,
            workload: pod.workload,
            isReady: pod.isHealthy,
            isReachable: isReachable,
            isFinished: pod.isFinished,
            labels: pod.labels
        )
        podEntries[pod.id] = member
        inNamespace[pod.id.namespace, default: []].insert(pod.id)
        count(member, pod.id, by: 1)
    }

    private mutating func remove(_ id: PodID) {
        guard let member = podEntries.removeValue(forKey: id) else { return }
        inNamespace[id.namespace]?.remove(id)
        count(member, id, by: -1)
    }

    private mutating func count(_ member: PodEntry, _ id: PodID, by sign: Int) {
        if member.isHealthy, let workload = member.workload {
            healthy[workload, default: 0] += sign
            touched.insert(.workload(workload))
        }
        for service in member.workload.flatMap({ servicesByWorkload[$0] }) ?? [] {
            if member.isHealthy, service.selects(member.labels) { healthy[service.reportedID, default: 0] += sign }
            touched.insert(.workload(service.reportedID))
        }
        guard !member.isFinished else { return }
        if let workload = member.workload { unfinishedPodCounts[workload, default: 0] += sign }
        for budget in budgets[id.namespace, default: [:]].values {
            if budget.selects(member.labels, in: id.namespace) {
                add(member, to: budget.id, by: sign)
            } else if selections[budget.id]?.pods[member.workload] == 0 {
                // The workload has no pods left under this PDB, and the PDB does not select the new pod. So the
                // workload no longer belongs to the PDB.
                selections[budget.id]?.pods[member.workload] = nil
                touched.insert(.budget(budget.id))
            }
        }
    }

    private mutating func add(_ member: PodEntry, to budget: BudgetID, by sign: Int) {
        selections[budget, default: PDBPodCounts()].healthy += member.isHealthy ? sign : 0
        let pods = selections[budget, default: PDBPodCounts()].pods[member.workload, default: 0] + sign
        let wasLast = member.workload.map { unfinishedPodCounts[$0] == 0 } ?? false
        selections[budget, default: PDBPodCounts()].pods[member.workload] = pods == 0 && !wasLast ? nil : pods
        touched.insert(.budget(budget))
    }

    private mutating func put(_ budget: DisruptionBudget) {
        let known = budgets[budget.id.namespace]?[budget.id]
        budgets[budget.id.namespace, default: [:]][budget.id] = budget
        touched.insert(.budget(budget.id))
        // Do not count the PDB's pods again if its selector is unchanged. A PDB's status changes often, its selector
        // rarely.
        if let known, known.selector == budget.selector { return }
        selections[budget.id] = PDBPodCounts()
        for id in inNamespace[budget.id.namespace, default: []] {
            guard let member = podEntries[id], !member.isFinished else { continue }
            if budget.selects(member.labels, in: id.namespace) { add(member, to: budget.id, by: 1) }
        }
    }

    private mutating func setReplicas(_ count: Int?, of id: WorkloadID) {
        if let known = replicas[id], known == count { return }
        replicas[id] = .some(count)
        touch(id)
    }

    private mutating func touch(_ id: WorkloadID) {
        touched.insert(.workload(id))
        for service in servicesByWorkload[id] ?? [] { touched.insert(.workload(service.reportedID)) }
        for budget in budgets[id.namespace, default: [:]].keys where selections[budget]?.pods[id] != nil {
            touched.insert(.budget(budget))
        }
    }
}

extension DisruptionBudget {
    fileprivate func selects(_ labels: Labels, in namespace: String) -> Bool {
        guard let selector, namespace == id.namespace else { return false }
        return selector.matches(labels)
    }
}
