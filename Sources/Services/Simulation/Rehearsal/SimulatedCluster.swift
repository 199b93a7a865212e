package import ClusterModel

/// A cluster in virtual time. It enforces PDBs like the API server, and places pods like the default scheduler.
///
/// There is no preemption, and API calls take no time.
package struct SimulatedCluster: Sendable {
    package let input: SimulationInput
    package let times: SimulatedRunRandomValues
    var clock = SimulationEventQueue()
    var placement: SimulatedPodPlacement
    var nodes: SimulatedNodeStates
    var faults = SimulatedMachineFaults()
    var downtime: SimulatedWorkloadOutages
    /// The changes that the watch has not delivered yet.
    var changes: [ClusterChange] = []

    /// How often each pod has left a node. Indexed by pod.
    private(set) var moveCounts: [Int]
    private(set) var currentPods: [Pod]
    /// The state of each PDB, in the same order as in `input`.
    private var budgets: [SimulatedDisruptionBudget]
    private var missing: Set<Int> = []
    /// The indices of the pods that keep running until their replacement pod is Ready on another node.
    private var podsAwaitingReplacement: Set<Int> = []
    private var pending: Set<Int> = []
    private var ended: Set<Int> = []
    private var podNumbers: [String: Int]

    package private(set) var evictions = 0
    /// The time at which the last node returned to service.
    package private(set) var end = Self.start
    /// The times at which nodes returned to service, in order.
    package private(set) var returnTimes: [Instant] = []

    /// If a replacement pod fits on no node, scheduling is tried again after this many seconds.
    private static let schedulingRetrySeconds = 10.0

    package init(_ input: SimulationInput, _ times: SimulatedRunRandomValues) {
        self.input = input
        self.times = times
        placement = SimulatedPodPlacement(input)
        nodes = SimulatedNodeStates(input.cluster.nodes)
        downtime = SimulatedWorkloadOutages(workloads: input.replicas.count)
        moveCounts = Array(repeating: 0, count: input.pods.count)
        currentPods = input.pods
        budgets = input.budgets
        podNumbers = Dictionary(zip(input.pods.map(\.uid), 0...), uniquingKeysWith: { first, _ in first })
        for pod in input.pods.indices { bind(pod, on: input.initialNode[pod]) }
        for (node, seconds) in times.machineFailures {
            clock.schedule(.machineFails(node: node), at: Self.instant(seconds))
        }
        for (node, seconds) in times.deletions { clock.schedule(.deleted(node: node), at: Self.instant(seconds)) }
    }

    // MARK: Observable state

    package func pod(_ uid: String) -> Int? { podNumbers[uid] }

    package mutating func takeChanges() -> [ClusterChange] {
        defer { changes = [] }
        return changes
    }

    /// The current state of the cluster, as a newly started process would read it.
    package var snapshot: Cluster {
        let moving = Set(input.pods.map(\.uid))
        let staying = currentPods.indices.filter { !ended.contains($0) }.map { currentPods[$0] }
        var snapshot = input.cluster.withPods(input.cluster.pods.filter { !moving.contains($0.uid) } + staying)
        for node in input.cluster.nodes.indices {
            snapshot.apply(isDeleted(node) ? .nodeGone(input.cluster.nodes[node].name) : .node(nodeObject(at: node)))
            if let change = apiServerVersionChange(on: node) { snapshot.apply(change) }
        }
        for budget in budgets where budget.podCount > 0 { snapshot.apply(.budget(budget.apiObject)) }
        return snapshot
    }

    /// Records that the run has finished with a node.
    mutating func recordNodeReturn() {
        end = now
        returnTimes.append(now)
    }

    // MARK: Evicted pods

    /// Evicts a pod, and returns false if its PDB refuses. With `isForced`, the PDB is ignored.
    package mutating func evict(_ pod: Int, isForced: Bool = false) -> Bool {
        if currentPods[pod].terminating || podsAwaitingReplacement.contains(pod) { return true }
        if !isForced {
            if input.startsFirst(pod) {
                replace(pod)
                return true
            }
            if !missing.contains(pod), let budget = input.budgetIndex[pod],
                !budgets[budget].allowsEviction(from: placement.nodeOfPod[pod])
            {
                return false
            }
        }
        markUnavailable(pod)
        evictions += 1
        markLeaving(pod)
        schedule(.gone(pod: pod), after: times.terminationSeconds(of: pod, visit: moveCounts[pod]))
        moveCounts[pod] += 1
        currentPods[pod].terminating = true
        changes.append(.pod(currentPods[pod]))
        return true
    }

    /// Starts the replacement pod on another node first, and ends the old pod once the replacement is Ready. So the
    /// workload never has fewer Ready pods.
    private mutating func replace(_ pod: Int) {
        evictions += 1
        podsAwaitingReplacement.insert(pod)
        markLeaving(pod)
        let (start, end) = (
            times.secondsUntilReady(of: pod, visit: moveCounts[pod]),
            times.terminationSeconds(of: pod, visit: moveCounts[pod])
        )
        schedule(.gone(pod: pod), after: start + end)
        moveCounts[pod] += 1
    }

    /// Marks the pod as not ready, because its node has failed.
    mutating func fail(_ pod: Int) {
        markUnavailable(pod)
        currentPods[pod].ready = false
        changes.append(.pod(currentPods[pod]))
    }

    /// Removes a pod whose node has failed permanently. A pod that is already terminating ends by itself.
    mutating func removeFromDeadNode(_ pod: Int) {
        if currentPods[pod].terminating || podsAwaitingReplacement.contains(pod) { return }
        markLeaving(pod)
        moveCounts[pod] += 1
        remove(pod)
    }

    /// Removes a terminating pod. If it must wait for a replacement that fits on no node, tries again later.
    mutating func finishTermination(_ pod: Int) {
        if podsAwaitingReplacement.contains(pod), !isDead(placement.nodeOfPod[pod]), bestNode(for: pod) == nil {
            schedule(.gone(pod: pod), after: Self.schedulingRetrySeconds)
        } else {
            remove(pod)
        }
    }

    private mutating func remove(_ pod: Int) {
        releaseCapacity(pod)
        changes.append(.podGone(currentPods[pod].id, uid: currentPods[pod].uid))
        podNumbers[currentPods[pod].uid] = nil
        // A pod without a controller is not recreated.
        if input.pods[pod].owner == nil {
            ended.insert(pod)
            return
        }
        currentPods[pod].id.name = "\(input.pods[pod].id.name)-\(moveCounts[pod])"
        currentPods[pod].uid = "\(input.pods[pod].uid)-\(moveCounts[pod])"
        currentPods[pod].node = nil
        currentPods[pod].phase = .pending
        currentPods[pod].ready = false
        currentPods[pod].terminating = false
        podNumbers[currentPods[pod].uid] = pod
        if !trySchedule(pod) {
            pending.insert(pod)
            changes.append(.pod(currentPods[pod]))
        } else if input.neighbours.hasRelatedPods(pod) {
            schedulePendingPods()
        }
    }

    // MARK: Replacement pods

    mutating func schedulePendingPods() {
        let before = pending.count
        for pod in pending.sorted() where trySchedule(pod) { pending.remove(pod) }
        // Try to schedule the remaining Pending pods again. A pod that was just scheduled might satisfy the pod
        // affinity of another pod.
        if pending.count < before, pending.contains(where: input.neighbours.hasRelatedPods) { schedulePendingPods() }
    }

    private mutating func trySchedule(_ pod: Int) -> Bool {
        guard let node = bestNode(for: pod) else { return false }
        bind(pod, on: node)
        currentPods[pod].node = input.cluster.nodes[node].name
        currentPods[pod].phase = .running
        changes.append(.pod(currentPods[pod]))
        let isReady = podsAwaitingReplacement.remove(pod) != nil
        let start = isReady ? 0 : times.secondsUntilReady(of: pod, visit: moveCounts[pod] - 1)
        schedule(.ready(pod: pod, visit: moveCounts[pod]), after: start)
        return true
    }

    mutating func recover(_ pod: Int) {
        if isDead(placement.nodeOfPod[pod]) { return }
        currentPods[pod].ready = true
        changes.append(.pod(currentPods[pod]))
        guard missing.remove(pod) != nil else { return }
        if input.pods[pod].drainBehavior != .leavesWithNode { downtime.recover(input.workload[pod], at: now) }
        if let service = input.serviceOfPod[pod] { downtime.end(service, at: now) }
        guard let budget = input.budgetIndex[pod] else { return }
        budgets[budget].recover()
        changes.append(.budget(budgets[budget].apiObject))
    }

    // MARK: Disruption budgets

    private mutating func markUnavailable(_ pod: Int) {
        guard missing.insert(pod).inserted else { return }
        let workload = input.workload[pod]
        // No user notices a pod that serves only its own node.
        if input.pods[pod].drainBehavior != .leavesWithNode {
            downtime.markUnavailable(workload, of: input.replicas[workload], at: now)
        }
        if let service = input.serviceOfPod[pod] { downtime.begin(service, at: now) }
        guard let budget = input.budgetIndex[pod] else { return }
        let node = placement.nodeOfPod[pod]
        let podsOnNode =
            budgets[budget].drainsOneNodeAtATime
            ? placement.podsOnNode[node].count { input.budgetIndex[$0] == budget } : 1
        budgets[budget].markUnavailable(on: node, of: podsOnNode)
        changes.append(.budget(budgets[budget].apiObject))
    }

    /// Changes `minAvailable` or `maxUnavailable` in the workload's PDBs, as a user might do during a run. No PDB is
    /// created for a workload that has none.
    package mutating func changeBudgetRule(_ workload: Int, to rule: DisruptionBudget.Rule) {
        let pods = input.pods.indices.filter { input.workload[$0] == workload }
        for budget in Set(pods.compactMap { input.budgetIndex[$0] }).sorted() {
            budgets[budget].changeRule(to: rule)
            changes.append(.budget(budgets[budget].apiObject))
        }
    }
}
