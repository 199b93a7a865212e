import ClusterModel
import PlanModel

/// Builds the waves one after another, with one search strategy.
struct WaveSearch {
    private let strategy: SearchStrategy
    private let task: WaveSearchInput
    private let indexed: IndexedCluster
    private var state: WaveSearchState
    private var pending: [Int]
    private var ranking: NodeDrainRanking
    private var draft = PlanDraft()
    /// The search gives up when it needs more waves than this.
    private let maxWaves: Int
    /// The search gives up as soon as its plan cannot cost less than this.
    private let costToBeat: PlanDraft.Cost?

    init(start: WaveSearchState, strategy: SearchStrategy, maxWaves: Int, costToBeat: PlanDraft.Cost?) {
        self.costToBeat = costToBeat
        self.strategy = strategy
        self.maxWaves = maxWaves
        task = start.task
        indexed = start.indexed
        state = start
        pending = start.task.workers
        draft.strategy = strategy
        ranking = NodeDrainRanking(start, style: strategy)
    }

    /// Plans all waves: first the control-plane nodes, then the workers.
    ///
    /// - Returns: The candidate plan, and the simulated cluster after its last wave. Nil if the plan needs more than
    ///   `maxWaves` waves, or cannot beat `costToBeat`.
    mutating func run() -> (PlanDraft, WaveSearchState)? {
        rank()
        planControlPlane()
        if task.controlPlaneFirst && hasUnplannedServer {
            draft.areWorkersBlocked = true
            return (draft, state)
        }
        rank()
        var sinceRanking = 0
        while !pending.isEmpty {
            if draft.waves.count >= maxWaves || cannotWin { return nil }
            guard let wave = buildWave() else { break }
            draft.waves.append(wave)
            pending.removeAll { state.phase[$0] != .pending }
            sinceRanking += wave.nodes.count
            // Sort the remaining nodes again only after enough drains. A few drains hardly change the order in a large
            // cluster.
            if sinceRanking * (pending.count > 1_000 ? 50 : 200) >= pending.count {
                rank()
                sinceRanking = 0
            }
        }
        draft.unplanned += pending
        return (draft, state)
    }

    /// True if the plan costs too much even if all further waves are full, and no further pod moves twice.
    private var cannotWin: Bool {
        guard let costToBeat, costToBeat.unplanned == 0 else { return false }
        let laterWaves = (pending.count + task.limits.maxOut - 1) / task.limits.maxOut
        var lowest = draft.cost
        lowest.waves += laterWaves
        lowest.earlyPrimaries = 0
        lowest.rounds += laterWaves
        for node in pending { lowest.evictions += state.podsOnNode[node].count }
        return lowest >= costToBeat
    }

    /// How often this search has tried to add a node to a wave.
    var tries: Int { state.tries }

    private var hasUnplannedServer: Bool { draft.unplanned.contains { task.apiServerNodes.contains($0) } }

    /// Plans the waves for the API server nodes, and then for the nodes that run only etcd. In an upgrade, the etcd
    /// nodes are planned only if all API server nodes could be planned.
    private mutating func planControlPlane() {
        planOneByOne(task.apiServerNodes.filter { !task.leaders.contains($0) })
        planOneByOne(task.apiServerNodes.filter { task.leaders.contains($0) })
        if !task.controlPlaneFirst || !hasUnplannedServer { planOneByOne(task.etcdNodes) }
    }

    /// Gives each node its own wave, in order. If a node's pods fit nowhere, the node is tried again after the others.
    private mutating func planOneByOne(_ nodes: [Int]) {
        var remaining = nodes
        while true {
            let before = remaining.count
            remaining = remaining.filter { node in
                guard state.join(node, WaveSearchState.PlacementOptions(allowsExtraRounds: true)) else { return true }
                draft.waves.append(state.completeWave(isControlPlane: true))
                return false
            }
            if remaining.isEmpty || remaining.count == before { break }
        }
        draft.unplanned += remaining
    }

    private mutating func rank() {
        pending = ranking.order(pending, in: state)
        for (position, node) in pending.enumerated() { state.drainPosition[node] = position }
    }

    private var isFirstOfWorkers: Bool { !draft.waves.contains { !$0.isControlPlane } }

    private mutating func buildWave() -> DraftWave? {
        let (limit, isCanary) = task.nextWave(after: draft.waves)
        let defersDoubleMoves = strategy.defersDoubleMoves && maxWaves < .max
        let candidates = candidateNodes(upTo: limit)
        if let opening = preferredNodes(of: candidates) {
            fill(
                from: opening,
                WaveSearchState.PlacementOptions(),
                maxFailures: .max,
                upTo: defersDoubleMoves ? 1 : limit
            )
            if defersDoubleMoves {
                fill(
                    from: opening,
                    WaveSearchState.PlacementOptions(),
                    maxFailures: .max,
                    upTo: min(limit, minWaveSize)
                )
            }
        } else if strategy.prefersSingleMoves {
            fillWithSingleMoves(from: candidates, upTo: limit)
        }
        if state.wave.nodes.isEmpty {
            fill(from: candidates, WaveSearchState.PlacementOptions(), maxFailures: maxFailures, upTo: 1)
        }
        let maxNodes = defersDoubleMoves ? min(limit, minWaveSize) : limit
        fill(from: candidates, WaveSearchState.PlacementOptions(), maxFailures: maxFailures, upTo: maxNodes)
        if strategy.allowsExtraRounds {
            fill(
                from: candidates,
                WaveSearchState.PlacementOptions(allowsExtraRounds: true),
                maxFailures: maxFailures,
                upTo: maxNodes
            )
        }
        if state.wave.nodes.isEmpty {
            fill(
                from: pending,
                WaveSearchState.PlacementOptions(allowsExtraRounds: true),
                maxFailures: 0,
                upTo: maxNodes
            )
        }
        if state.wave.nodes.isEmpty { startTogether(upTo: limit) }
        return state.wave.nodes.isEmpty ? nil : state.completeWave(isControlPlane: false, isCanary: isCanary)
    }

    /// The nodes that may join this wave. Nodes with a database primary are left for later waves, as long as enough
    /// other nodes remain.
    private func candidateNodes(upTo limit: Int) -> [Int] {
        guard strategy.prefersSingleMoves, !task.primaryNodes.isEmpty else { return pending }
        let others = pending.filter { !task.primaryNodes.contains($0) }
        return others.count > limit ? others : pending
    }

    /// Starts a wave with a group of nodes that can only be drained together, because of inter-pod rules such as
    /// affinity.
    private mutating func startTogether(upTo limit: Int) {
        if indexed.relations.isEmpty || limit < 2 || pending.count > 200 { return }
        for group in NodesToDrainTogetherFinder.groups(of: pending, in: state, upTo: limit)
        where state.mayJoin(together: group) {
            if state.join(group, WaveSearchState.PlacementOptions(allowsExtraRounds: true)) { return }
        }
    }

    /// The minimum number of nodes that the current wave must take, so that the remaining nodes fit into the remaining
    /// waves.
    private var minWaveSize: Int {
        guard let first = state.wave.nodes.first else { return 1 }
        func waves(_ count: Int) -> Int { (count + task.limits.maxOut - 1) / task.limits.maxOut }
        var later = maxWaves - draft.waves.count - 1
        var here = pending.count
        if task.limits.oneZoneAtATime {
            var zones: [Int: Int] = [:]
            for node in pending { zones[indexed.zone[node], default: 0] += 1 }
            here = zones.removeValue(forKey: indexed.zone[first]) ?? 0
            later -= zones.values.reduce(0) { $0 + waves($1) }
        }
        return min(task.limits.maxOut, max(1, here - max(0, later) * task.limits.maxOut))
    }

    /// The nodes to try first when a wave is built, such as the emptiest nodes. The strategy's `firstWave` setting
    /// decides which. Nil if the strategy has no preference.
    private func preferredNodes(of candidates: [Int]) -> [Int]? {
        switch strategy.firstWave {
        case .asOrdered: return nil
        case .emptiest:
            if !isFirstOfWorkers { return nil }
            let keyed = candidates.map {
                (node: $0, weight: Double(state.podsOnNode[$0].count) + 3 * ranking.noise[$0])
            }
            return keyed.sorted { ($0.weight, $0.node) < ($1.weight, $1.node) }.map(\.node)
        case .allEmpty:
            let empty = candidates.filter { state.podsOnNode[$0].isEmpty }
            return empty.isEmpty ? nil : empty
        }
    }

    /// Fills the wave with nodes whose pods need to move only once.
    ///
    /// A node is urgent if one of its PDBs needs all remaining waves to finish its evictions. An urgent node is added
    /// even if its pods then move twice.
    private mutating func fillWithSingleMoves(from candidates: [Int], upTo maxNodes: Int) {
        let wavesLeft = (pending.count + task.limits.maxOut - 1) / task.limits.maxOut
        var failures = 0
        for node in candidates where state.phase[node] == .pending && state.mayJoin(node) {
            let isUrgent = ranking.urgency(of: node, in: state) >= Double(wavesLeft)
            if state.join(node, WaveSearchState.PlacementOptions(forbidsSecondMove: !isUrgent)) {
                if state.wave.nodes.count >= maxNodes { return }
            } else {
                failures += 1
                if failures > maxFailures + 2 * task.limits.maxOut { return }
            }
        }
    }

    /// Adds nodes to the wave until it is full. Once the wave has a node, gives up after too many failed attempts.
    private mutating func fill(
        from nodes: [Int],
        _ options: WaveSearchState.PlacementOptions,
        maxFailures: Int,
        upTo maxNodes: Int
    ) {
        if state.wave.nodes.count >= maxNodes { return }
        var failures = 0
        for node in nodes where state.phase[node] == .pending && state.mayJoin(node) {
            if state.join(node, options) {
                if state.wave.nodes.count >= maxNodes { return }
            } else {
                failures += 1
                if failures > maxFailures && !state.wave.nodes.isEmpty { return }
            }
        }
    }

    private var maxFailures: Int { indexed.cluster.nodes.count <= 300 ? 1_000_000 : 40 }
}
