package import ClusterModel

/// A cluster in virtual time: budgets as the API server keeps them, places as the default scheduler gives them.
///
/// Nobody preempts, and calls take no time.
package struct SimulatedCluster: Sendable {
    package let ground: SimulationInput
    package let times: SimulationScenario
    var clock = SimulationEventQueue()
    var places: SimulatedPodPlacement
    var nodes: SimulatedNodeStates
    var faults = SimulatedMachineFaults()
    var downtime: SimulatedOutages
    /// What a watch has not told yet.
    var changes: [ClusterChange] = []

    /// By pod.
    private(set) var visits: [Int]
    private(set) var present: [Pod]
    /// As `ground` has them.
    private var budgets: [SimulatedDisruptionBudget]
    private var missing: Set<Int> = []
    /// Pods that stay until the next one is Ready elsewhere.
    private var replacing: Set<Int> = []
    private var pending: Set<Int> = []
    private var ended: Set<Int> = []
    private var podNumbers: [String: Int]

    package private(set) var evictions = 0
    /// When the last node came back.
    package private(set) var end = Self.start
    /// When nodes came back, in their order.
    package private(set) var returns: [Instant] = []

    /// Seconds before a place is looked for again.
    private static let patience = 10.0

    package init(_ ground: SimulationInput, _ times: SimulationScenario) {
        self.ground = ground
        self.times = times
        places = SimulatedPodPlacement(ground)
        nodes = SimulatedNodeStates(ground.cluster.nodes)
        downtime = SimulatedOutages(workloads: ground.replicas.count)
        visits = Array(repeating: 0, count: ground.pods.count)
        present = ground.pods
        budgets = ground.budgets
        podNumbers = Dictionary(zip(ground.pods.map(\.uid), 0...), uniquingKeysWith: { first, _ in first })
        for pod in ground.pods.indices { settle(pod, on: ground.home[pod]) }
        for (node, seconds) in times.deaths { clock.schedule(.dies(node: node), at: Self.instant(seconds)) }
        for (node, seconds) in times.deletions { clock.schedule(.deleted(node: node), at: Self.instant(seconds)) }
    }

    // MARK: What others see

    package func pod(_ uid: String) -> Int? { podNumbers[uid] }

    package mutating func takeChanges() -> [ClusterChange] {
        defer { changes = [] }
        return changes
    }

    /// What a process sees that has not followed the changes.
    package var picture: Cluster {
        let moving = Set(ground.pods.map(\.uid))
        let staying = present.indices.filter { !ended.contains($0) }.map { present[$0] }
        var picture = ground.cluster.withPods(ground.cluster.pods.filter { !moving.contains($0.uid) } + staying)
        for node in ground.cluster.nodes.indices {
            picture.apply(isDeleted(node) ? .nodeGone(ground.cluster.nodes[node].name) : .node(look(at: node)))
            if let change = serverChange(on: node) { picture.apply(change) }
        }
        for budget in budgets where budget.pods > 0 { picture.apply(.budget(budget.shown)) }
        return picture
    }

    /// The campaign is through with a node.
    mutating func noteReturn() {
        end = now
        returns.append(now)
    }

    // MARK: Pods that leave

    /// - Parameter isForced: it is deleted, and nobody asks its budget.
    /// - Returns: false where the pod's budget is spent.
    package mutating func evict(_ pod: Int, isForced: Bool = false) -> Bool {
        if present[pod].terminating || replacing.contains(pod) { return true }
        if !isForced {
            if ground.startsFirst(pod) {
                replace(pod)
                return true
            }
            if !missing.contains(pod), let budget = ground.budget[pod], !budgets[budget].letsGo(from: places.at[pod]) {
                return false
            }
        }
        miss(pod)
        evictions += 1
        leave(pod)
        schedule(.gone(pod: pod), after: times.grace(of: pod, visit: visits[pod]))
        visits[pod] += 1
        present[pod].terminating = true
        changes.append(.pod(present[pod]))
        return true
    }

    /// The next pod starts elsewhere, and this one ends once that is Ready: nobody misses it.
    private mutating func replace(_ pod: Int) {
        evictions += 1
        replacing.insert(pod)
        leave(pod)
        let (start, end) = (times.readiness(of: pod, visit: visits[pod]), times.grace(of: pod, visit: visits[pod]))
        schedule(.gone(pod: pod), after: start + end)
        visits[pod] += 1
    }

    /// Its machine has failed.
    mutating func fail(_ pod: Int) {
        miss(pod)
        present[pod].ready = false
        changes.append(.pod(present[pod]))
    }

    /// Its machine has failed for good; if it was on its way out already, it is gone by itself.
    mutating func giveUp(_ pod: Int) {
        if present[pod].terminating || replacing.contains(pod) { return }
        leave(pod)
        visits[pod] += 1
        remove(pod)
    }

    /// One that is to be replaced stays as long as there is no place for the next.
    mutating func end(_ pod: Int) {
        if replacing.contains(pod), !isDead(places.at[pod]), bestPlace(for: pod) == nil {
            schedule(.gone(pod: pod), after: Self.patience)
        } else {
            remove(pod)
        }
    }

    private mutating func remove(_ pod: Int) {
        vacate(pod)
        changes.append(.podGone(present[pod].id, uid: present[pod].uid))
        podNumbers[present[pod].uid] = nil
        // Nobody makes a bare pod again.
        if ground.pods[pod].owner == nil {
            ended.insert(pod)
            return
        }
        present[pod].id.name = "\(ground.pods[pod].id.name)-\(visits[pod])"
        present[pod].uid = "\(ground.pods[pod].uid)-\(visits[pod])"
        present[pod].node = nil
        present[pod].phase = .pending
        present[pod].ready = false
        present[pod].terminating = false
        podNumbers[present[pod].uid] = pod
        if !place(pod) {
            pending.insert(pod)
            changes.append(.pod(present[pod]))
        } else if ground.neighbours.hasAny(pod) {
            placePending()
        }
    }

    // MARK: Pods that come

    mutating func placePending() {
        let before = pending.count
        for pod in pending.sorted() where place(pod) { pending.remove(pod) }
        // One that has found a place may be what another waits for.
        if pending.count < before, pending.contains(where: ground.neighbours.hasAny) { placePending() }
    }

    private mutating func place(_ pod: Int) -> Bool {
        guard let node = bestPlace(for: pod) else { return false }
        settle(pod, on: node)
        present[pod].node = ground.cluster.nodes[node].name
        present[pod].phase = .running
        changes.append(.pod(present[pod]))
        let isReady = replacing.remove(pod) != nil
        let start = isReady ? 0 : times.readiness(of: pod, visit: visits[pod] - 1)
        schedule(.ready(pod: pod, visit: visits[pod]), after: start)
        return true
    }

    mutating func recover(_ pod: Int) {
        if isDead(places.at[pod]) { return }
        present[pod].ready = true
        changes.append(.pod(present[pod]))
        guard missing.remove(pod) != nil else { return }
        downtime.recover(ground.workload[pod], at: now)
        guard let budget = ground.budget[pod] else { return }
        budgets[budget].recover()
        changes.append(.budget(budgets[budget].shown))
    }

    // MARK: Their budgets

    private mutating func miss(_ pod: Int) {
        guard missing.insert(pod).inserted else { return }
        let workload = ground.workload[pod]
        downtime.miss(workload, of: ground.replicas[workload], at: now)
        guard let budget = ground.budget[pod] else { return }
        let node = places.at[pod]
        let fellows = budgets[budget].isNodewise ? places.residents[node].count { ground.budget[$0] == budget } : 1
        budgets[budget].miss(on: node, of: fellows)
        changes.append(.budget(budgets[budget].shown))
    }

    /// The owner of the workload's budgets changes their rule; one without a budget stays so.
    package mutating func retune(_ workload: Int, to rule: DisruptionBudget.Rule) {
        let pods = ground.pods.indices.filter { ground.workload[$0] == workload }
        for budget in Set(pods.compactMap { ground.budget[$0] }).sorted() {
            budgets[budget].retune(to: rule)
            changes.append(.budget(budgets[budget].shown))
        }
    }
}
