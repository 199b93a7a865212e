import ClusterModel

/// Where every pod stands while waves are tried, and the wave in the making.
struct SearchState {
    enum DrainPhase: UInt8 {
        /// Leaves in a later wave: what lands here moves again.
        case pending
        /// Never leaves, or has been serviced.
        case settled
        /// Leaves in the wave in the making.
        case out
        /// Has left for good.
        case gone
    }

    /// A budget, and how many evictions a node's drain costs it.
    struct DisruptionLimitUsage {
        var limit: Int
        var evictions: Int
    }

    let indexed: IndexedCluster
    let ledger: DisruptionBudgetLedger
    private(set) var task: DrainTask

    var phase: [DrainPhase]
    /// By node and resource.
    var free: ResourceTable
    /// By node: the pods that its drain evicts.
    var podsOnNode: [[Int]]
    /// By pod: the node it stands on, or -1.
    var nodeOfPod: [Int]
    /// By waiting node: evictions by limit, ascending.
    var limitUsage: [[DisruptionLimitUsage]]
    /// By waiting node: rounds that it needed when the pass began.
    private(set) var initialRounds: [Int]
    /// By waiting node: higher leaves later.
    var drainPosition: [Int]
    var settledCapacity: FreeCapacityIndex
    var pendingCapacity: FreeCapacityIndex
    var relations: InterPodRuleCounts
    /// Pods that may wait for the node they stand on, as no other one takes them while it is out.
    var podsWaitingForNode: Set<Int> = []
    /// Rules left aside to learn what stands in the way.
    var relaxed: PlacementRules = []
    var stuck: UndrainableNodeCache
    /// By likeness of pods: the settled node on which the last of them found its place, or -1.
    var lastTarget: [Int32]
    /// How often it has been tried to take nodes out.
    var tries = 0

    var wave = CurrentWave()
    /// By pod: where it lands in this wave, or -1.
    var target: [Int]
    /// By node: the pods that land here in this wave.
    var incomingPods: [[Int]]
    /// By limit: evictions in this wave.
    var evictionsByLimit: [Int]
    /// By group of nodes with a limit of its own: how many are out.
    var outOfGroup: [Int]

    init(indexed: IndexedCluster, ledger: DisruptionBudgetLedger, task: DrainTask) {
        self.indexed = indexed
        self.ledger = ledger
        self.task = task
        let count = indexed.cluster.nodes.count
        phase = Array(repeating: .settled, count: count)
        free = indexed.capacity
        podsOnNode = indexed.evictablePods
        nodeOfPod = indexed.initialNode.map { $0 ?? -1 }
        drainPosition = Array(repeating: 0, count: count)
        initialRounds = drainPosition
        settledCapacity = FreeCapacityIndex(nodes: count, width: indexed.resources.count)
        pendingCapacity = settledCapacity
        relations = InterPodRuleCounts(indexed.relations, indexed.initial, nodes: count)
        target = Array(repeating: -1, count: indexed.cluster.pods.count)
        incomingPods = Array(repeating: [], count: count)
        evictionsByLimit = Array(repeating: 0, count: ledger.limits.count)
        outOfGroup = Array(repeating: 0, count: task.limits.groups.count)
        limitUsage = Array(repeating: [], count: count)
        stuck = UndrainableNodeCache(count: count)
        lastTarget = Array(repeating: -1, count: Int(indexed.equivalenceClass.max() ?? -1) + 1)
        for node in 0..<count { free.subtract(indexed.load, node, from: node) }
        begin(task)
    }

    /// Makes the state the start of another pass over nodes, with the pods where they are.
    mutating func begin(_ task: DrainTask) {
        self.task = task
        for node in phase.indices where phase[node] != .gone { phase[node] = .settled }
        for node in task.nodes { phase[node] = .pending }
        outOfGroup = Array(repeating: 0, count: task.limits.groups.count)
        stuck = UndrainableNodeCache(count: phase.count)
        for node in phase.indices {
            limitUsage[node] = phase[node] == .pending ? countLimitUsage(podsOnNode[node]) : []
            initialRounds[node] = rounds(of: node)
            settledCapacity.remove(node)
            pendingCapacity.remove(node)
            updateCapacityIndex(node)
        }
    }

    /// Few entries, so sorting them beats hashing.
    func countLimitUsage(_ pods: [Int]) -> [DisruptionLimitUsage] {
        var limits: [Int] = []
        for pod in pods { ledger.forEachLimit(of: pod) { limits.append($0) } }
        if limits.count > 1 { limits.sort() }
        var result: [DisruptionLimitUsage] = []
        for limit in limits {
            if let last = result.indices.last, result[last].limit == limit {
                if !ledger.perNodeLimits.contains(limit) { result[last].evictions += 1 }
            } else {
                result.append(DisruptionLimitUsage(limit: limit, evictions: 1))
            }
        }
        return result
    }

    /// Rounds that the node needs by itself.
    func rounds(of node: Int) -> Int {
        var rounds = 1
        for need in limitUsage[node] {
            let allowed = ledger.allowed[need.limit]
            if allowed > 0 { rounds = max(rounds, (need.evictions + allowed - 1) / allowed) }
        }
        return rounds
    }

    /// Writes the room of a node into the index of its phase.
    mutating func updateCapacityIndex(_ node: Int) {
        guard settledCapacity.isUsed, indexed.isSchedulable[node] else { return }
        switch phase[node] {
        case .pending: pendingCapacity.set(node, free)
        case .settled: settledCapacity.set(node, free)
        case .out, .gone: pendingCapacity.remove(node)
        }
    }

    /// Puts a pod of the wave somewhere; on its own node, which is out, it waits.
    mutating func assign(_ node: Int, pod: Int) {
        target[pod] = node
        if phase[node] == .out {
            relations.countWaitingPod(pod, on: node, by: 1)
            return
        }
        incomingPods[node].append(pod)
        free.subtract(indexed.requests, pod, from: node)
        relations.countPod(pod, on: node, by: 1)
        updateCapacityIndex(node)
    }

    mutating func unassign(_ pod: Int) {
        let node = target[pod]
        if node < 0 { return }
        target[pod] = -1
        if phase[node] == .out && nodeOfPod[pod] == node {
            relations.countWaitingPod(pod, on: node, by: -1)
            return
        }
        if let index = incomingPods[node].lastIndex(of: pod) { incomingPods[node].remove(at: index) }
        free.add(indexed.requests, pod, to: node)
        relations.countPod(pod, on: node, by: -1)
        updateCapacityIndex(node)
    }
}

/// The nodes chosen so far, and what they evict.
struct CurrentWave {
    var nodes: [Int] = []
    /// Pods that need a place.
    var pods: [Int] = []
    /// Pods that nobody makes again.
    var notRecreated: [Int] = []
    var rounds = 1
    /// How often it has been tried to place the whole wave anew.
    var repacks = 0
    var touchedLimits: Set<Int> = []
    /// Some of its pods have rules that only the whole wave can answer.
    var needsWholeWaveCheck = false
}
