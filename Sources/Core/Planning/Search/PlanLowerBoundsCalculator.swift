import PlanModel

/// Computes lower bounds for any plan for these nodes: the fewest waves, eviction batches and evictions.
///
/// The bounds assume that only `podsWaitingForNode` may stay Pending until their own node is back.
struct PlanLowerBoundsCalculator {
    let bounds: WaveAndEvictionLowerBounds
    /// A plan with the fewest possible waves needs at least this many evictions.
    private let evictionsInFewestWaves: Int
    /// The number of pods that may stay Pending until their own node is back.
    private let maxWaitingPods: Int

    init(indexed: IndexedCluster, ledger: PDBOrDefaultBudgetTable, task: WaveSearchInput, podsWaitingForNode: Set<Int>)
    {
        let nodes = task.nodes
        let ownWaves = task.controlPlane.count - task.besideWorkers.count
        let waves = max(
            ownWaves + Self.workerWaves(indexed, task),
            task.controlPlane.count,
            Self.minWavesForCapacity(indexed, nodes, podsWaitingForNode)
        )
        bounds = WaveAndEvictionLowerBounds(
            waves: waves,
            rounds: max(
                waves,
                Self.minRoundsForBudgets(indexed, ledger, nodes),
                Self.minRoundsForNodes(indexed, ledger, task)
            ),
            evictions: Self.evictions(indexed, task, podsWaitingForNode, firstWorkers: 1)
        )
        let later = waves - ownWaves - 1
        evictionsInFewestWaves = Self.evictions(
            indexed,
            task,
            podsWaitingForNode,
            firstWorkers: max(1, task.workers.count - later * task.limits.maxOut)
        )
        maxWaitingPods = podsWaitingForNode.count + indexed.evictionResult.count { $0 == .mayWaitForNode }
    }

    /// The minimum number of evictions. Every pod moves at least once.
    ///
    /// If the plan drains every node, the first evicted pods move twice: they can only go to nodes that are drained
    /// later.
    ///
    /// - Parameter firstWorkers: The minimum number of workers in the first worker wave.
    private static func evictions(
        _ indexed: IndexedCluster,
        _ task: WaveSearchInput,
        _ podsWaitingForNode: Set<Int>,
        firstWorkers: Int
    ) -> Int {
        let once = task.nodes.reduce(0) { $0 + indexed.evictablePods[$1].count }
        let planned = Set(task.nodes)
        let hasNoSpareNode = indexed.isSchedulable.indices.allSatisfy {
            !indexed.isSchedulable[$0] || planned.contains($0)
        }
        if !hasNoSpareNode || !task.returnsNodes { return once }
        func fewestMovedAgain(by count: Int, of nodes: [Int], besides settled: [Int]) -> Int {
            let counts = nodes.map { node in
                indexed.evictablePods[node].count { pod in
                    indexed.evictionResult[pod] == .moves && !podsWaitingForNode.contains(pod)
                        && !settled.contains { indexed.nodeFilters.admits(pod, on: $0) }
                }
            }
            return counts.sorted().prefix(count).reduce(0, +)
        }
        return once + fewestMovedAgain(by: task.startsWithWorker ? 0 : 1, of: task.controlPlane, besides: [])
            + fewestMovedAgain(by: firstWorkers, of: task.workers, besides: task.controlPlane)
    }

    func areMet(by draft: PlanDraft) -> Bool {
        let (left, waves, rounds, evictions) = (draft.unplanned.count, draft.waves.count, draft.rounds, draft.evictions)
        return left == 0 && draft.waitingPodCount <= maxWaitingPods && waves <= bounds.waves && rounds <= bounds.rounds
            && evictions <= evictionsInFewestWaves && draft.earlyPrimaries == 0
    }

    /// Whether the candidate plan has almost the minimum possible cost, in waves and evictions. In a large cluster,
    /// another search is then not worthwhile.
    func areNearlyMet(by draft: PlanDraft) -> Bool {
        let (left, waves, rounds, evictions) = (draft.unplanned.count, draft.waves.count, draft.rounds, draft.evictions)
        return left == 0 && waves <= bounds.waves && rounds <= bounds.rounds + 1 + bounds.rounds / 40
            && evictions <= evictionsInFewestWaves + evictionsInFewestWaves / (evictions > 50_000 ? 50 : 1000)
    }

    private static func workerWaves(_ indexed: IndexedCluster, _ task: WaveSearchInput) -> Int {
        func waves(_ count: Int, _ limit: Int) -> Int { count / limit + (count % limit == 0 ? 0 : 1) }
        let slots = task.workers.count + min(task.workers.count, task.besideWorkers.count + task.reservedSlots)
        var bound = waves(slots, task.limits.maxOut)
        if task.limits.oneZoneAtATime {
            var zones: [Int: Int] = [:]
            for node in task.workers { zones[indexed.zone[node], default: 0] += 1 }
            bound = zones.values.reduce(0) { $0 + waves($1, task.limits.maxOut) }
        }
        if let canary = task.startsWithWorker ? 1 : task.canary, !task.workers.isEmpty {
            bound = max(bound, 1 + waves(max(0, slots - max(1, canary)), task.limits.maxOut))
        }
        let workers = Set(task.workers)
        for group in task.limits.groups {
            bound = max(bound, waves(group.nodes.count { workers.contains($0) }, group.limit))
        }
        return bound
    }

    /// The minimum number of eviction batches that the PDBs require, if each pod is evicted once.
    private static func minRoundsForBudgets(
        _ indexed: IndexedCluster,
        _ ledger: PDBOrDefaultBudgetTable,
        _ nodes: [Int]
    ) -> Int {
        var counts: [Int: Int] = [:]
        for pod in nodes.lazy.flatMap({ indexed.evictablePods[$0] }) {
            ledger.forEachLimit(of: pod) { counts[$0, default: 0] += 1 }
        }
        return counts.reduce(0) { max($0, ledger.limits[$1.key].rounds(for: $1.value) ?? 0) }
    }

    /// A lower bound for the plan's number of eviction batches.
    ///
    /// A wave needs at least as many batches as its average node. So add up the batches of all nodes, and divide by the
    /// maximum wave size.
    private static func minRoundsForNodes(
        _ indexed: IndexedCluster,
        _ ledger: PDBOrDefaultBudgetTable,
        _ task: WaveSearchInput
    ) -> Int {
        let sum = task.nodes.reduce(0) { sum, node in
            var evictions: [Int: Int] = [:]
            for pod in indexed.evictablePods[node] { ledger.forEachLimit(of: pod) { evictions[$0, default: 0] += 1 } }
            return sum + evictions.reduce(1) { max($0, ledger.limits[$1.key].rounds(for: $1.value) ?? 1) }
        }
        return (sum + task.limits.maxOut - 1) / task.limits.maxOut
    }

    /// The minimum number of waves, judged by capacity: the pods evicted in one wave must fit on the other nodes.
    /// Ignores overcommitted resources.
    private static func minWavesForCapacity(
        _ indexed: IndexedCluster,
        _ nodes: [Int],
        _ podsWaitingForNode: Set<Int>
    ) -> Int {
        let planned = Set(nodes)
        let all = indexed.isSchedulable.indices.filter { indexed.isSchedulable[$0] || planned.contains($0) }
        return (0..<indexed.resources.count).reduce(nodes.isEmpty ? 0 : 1) { bound, column in
            // Skip volume attach limits. Pods on the same node might share a volume, so adding up their volumes could
            // give a bound that is too high.
            if SchedulerResourceModel.driver(ofResource: indexed.resources[column]) != nil { return bound }
            var leaving: Int64 = 0
            var free: Int64 = 0
            for node in all {
                let offer = max(0, indexed.capacity[node, column] - indexed.nodeBoundLoad[node, column])
                let moving = indexed.evictablePods[node].reduce(0) { sum, pod in
                    podsWaitingForNode.contains(pod) || indexed.evictionResult[pod] != .moves
                        ? sum : sum + min(indexed.requests[pod, column], indexed.currentRequests[pod, column])
                }
                if moving > offer { return bound }
                free += offer - moving
                if planned.contains(node) { leaving += offer }
            }
            return free > 0 ? max(bound, Int((leaving + free - 1) / free)) : bound
        }
    }
}
