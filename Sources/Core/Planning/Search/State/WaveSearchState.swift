import ClusterModel
import PlanModel

/// The state of the search: the node of every pod, and the wave that is being built.
struct WaveSearchState {
    enum DrainPhase: UInt8 {
        /// The node is drained in a later wave, so pods that move here must move again.
        case pending
        /// The node needs no further drain: it is not in the plan, or its wave is done.
        case settled
        /// The node is drained in the current wave.
        case out
        /// The node has been removed.
        case gone
    }

    /// How many evictions a node's drain needs under one disruption limit, such as a PDB.
    struct PDBOrDefaultBudgetUsage {
        var limit: Int
        var evictions: Int
    }

    let indexed: IndexedCluster
    let ledger: PDBOrDefaultBudgetTable
    private(set) var task: WaveSearchInput

    var phase: [DrainPhase]
    /// The free capacity, by node and resource.
    var free: ResourceAmountMatrix
    /// The pods that a drain evicts. Indexed by node.
    var podsOnNode: [[Int]]
    /// The node of each pod, or -1.
    var nodeOfPod: [Int]
    /// For each node that still has to be drained: its evictions under each disruption limit, such as a PDB. Sorted by
    /// the index of the limit.
    var limitUsage: [[PDBOrDefaultBudgetUsage]]
    /// For each undrained node: the number of eviction batches that the PDBs require. Counts only the node's original
    /// pods.
    private(set) var initialRounds: [Int]
    /// For each node that still has to be drained: its expected position in the drain order. Higher means later.
    var drainPosition: [Int]
    var settledCapacity: FreeCapacityIndex
    var pendingCapacity: FreeCapacityIndex
    var relations: MatchingPodsPerTopologyDomain
    /// The pods that fit on no other node, and so may stay Pending until their own node is back.
    var podsWaitingForNode: Set<Int> = []
    /// The scheduling rules, such as anti-affinity, that the search ignores to find out whether they block a drain.
    var ignoredRules: SchedulingRuleOptionSet = []
    var stuck: UndrainableNodeCache
    /// For each group of identical pods: the last chosen target node, or -1. A node is cached only if it needs no
    /// further drain.
    var lastTarget: [Int32]
    /// How often the search has tried to add nodes to a wave. Used to limit the search time.
    var tries = 0

    var wave = WaveBeingBuilt()
    /// The target node of each pod in the current wave, or -1.
    var target: [Int]
    /// The pods that move to each node in the current wave. Indexed by node.
    var incomingPods: [[Int]]
    /// For each disruption limit, such as a PDB: the number of evictions in the current wave.
    var evictionsByLimit: [Int]
    /// For each node group, such as a zone or pool: how many nodes are out of service. The policy limits this number.
    var unavailableNodesByGroup: [Int]

    init(indexed: IndexedCluster, ledger: PDBOrDefaultBudgetTable, task: WaveSearchInput) {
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
        relations = MatchingPodsPerTopologyDomain(indexed.relations, indexed.initial, nodes: count)
        target = Array(repeating: -1, count: indexed.cluster.pods.count)
        incomingPods = Array(repeating: [], count: count)
        evictionsByLimit = Array(repeating: 0, count: ledger.limits.count)
        unavailableNodesByGroup = Array(repeating: 0, count: task.limits.groups.count)
        limitUsage = Array(repeating: [], count: count)
        stuck = UndrainableNodeCache(count: count)
        lastTarget = Array(repeating: -1, count: Int(indexed.equivalenceClass.max() ?? -1) + 1)
        for node in 0..<count { free.subtract(indexed.load, node, from: node) }
        begin(task)
    }

    /// Prepares the search to drain the nodes in `task`. The search starts from where the pods are now.
    mutating func begin(_ task: WaveSearchInput) {
        self.task = task
        for node in phase.indices where phase[node] != .gone { phase[node] = .settled }
        for node in task.nodes { phase[node] = .pending }
        unavailableNodesByGroup = Array(repeating: 0, count: task.limits.groups.count)
        stuck = UndrainableNodeCache(count: phase.count)
        for node in phase.indices {
            limitUsage[node] = phase[node] == .pending ? countLimitUsage(podsOnNode[node]) : []
            initialRounds[node] = rounds(of: node)
            settledCapacity.remove(node)
            pendingCapacity.remove(node)
            updateCapacityIndex(node)
        }
    }

    /// Counts the pods' evictions for each disruption limit, such as a PDB. There are few entries, so sorting is faster
    /// than hashing.
    func countLimitUsage(_ pods: [Int]) -> [PDBOrDefaultBudgetUsage] {
        var limits: [Int] = []
        limits.reserveCapacity(pods.count)
        for pod in pods { ledger.forEachLimit(of: pod) { limits.append($0) } }
        if limits.count > 1 { limits.sort() }
        var result: [PDBOrDefaultBudgetUsage] = []
        result.reserveCapacity(limits.count)
        for limit in limits {
            if let last = result.indices.last, result[last].limit == limit {
                if !ledger.perNodeLimits.contains(limit) { result[last].evictions += 1 }
            } else {
                result.append(PDBOrDefaultBudgetUsage(limit: limit, evictions: 1))
            }
        }
        return result
    }

    /// How many batches of evictions the node needs if it is drained alone. A batch is as large as the PDBs allow.
    func rounds(of node: Int) -> Int {
        var rounds = 1
        for need in limitUsage[node] {
            let allowed = ledger.allowed[need.limit]
            if allowed > 0, need.evictions > allowed { rounds = max(rounds, (need.evictions + allowed - 1) / allowed) }
        }
        return rounds
    }

    /// Updates the node's free capacity in `pendingCapacity` or `settledCapacity`.
    mutating func updateCapacityIndex(_ node: Int) {
        guard settledCapacity.isUsed, indexed.isSchedulable[node] else { return }
        switch phase[node] {
        case .pending: pendingCapacity.set(node, free)
        case .settled: settledCapacity.set(node, free)
        case .out, .gone: pendingCapacity.remove(node)
        }
    }

    /// Sets the target node of a pod in the current wave. If the target is the pod's own drained node, the pod stays
    /// Pending until that node is back.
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

/// The wave that is being built: its nodes so far, and their pods.
struct WaveBeingBuilt {
    var nodes: [Int] = []
    /// The pods that need a target node.
    var pods: [Int] = []
    /// The pods that are not recreated.
    var notRecreated: [Int] = []
    var rounds = 1
    /// How often the search has discarded all pod targets of this wave and placed the pods again.
    var repacks = 0
    /// The disruption limits that have evictions in this wave, each once.
    var touchedLimits: [Int] = []
    /// True if some pods have rules that can be checked only after all pods of the wave are placed, such as topology
    /// spread.
    var needsWholeWaveCheck = false
}
