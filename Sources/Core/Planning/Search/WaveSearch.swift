import ClusterModel

/// Builds the waves of one style, one after another.
struct WaveSearch {
    private let style: SearchStrategy
    private let task: DrainTask
    private let indexed: IndexedCluster
    private var state: SearchState
    private var waiting: [Int]
    private var ranking: NodeRanking
    private var draft = PlanDraft()
    /// Waves beyond this are of no use.
    private let enough: Int

    init(start: SearchState, style: SearchStrategy, enough: Int) {
        self.style = style
        self.enough = enough
        task = start.task
        indexed = start.indexed
        state = start
        waiting = start.task.workers
        draft.style = style
        ranking = NodeRanking(start, style: style)
    }

    /// - Returns: the draft and where it left the pods; nil where it became longer than what is known already.
    mutating func run() -> (PlanDraft, SearchState)? {
        rank()
        serviceControlPlane()
        if task.controlPlaneFirst && isServerLeft {
            draft.workersWait = true
            return (draft, state)
        }
        rank()
        var sinceRanking = 0
        while !waiting.isEmpty {
            if draft.waves.count >= enough { return nil }
            guard let wave = buildWave() else { break }
            draft.waves.append(wave)
            waiting.removeAll { state.phase[$0] != .waiting }
            sinceRanking += wave.nodes.count
            // In a big cluster one node more or less changes little.
            if sinceRanking * (waiting.count > 1_000 ? 50 : 200) >= waiting.count {
                rank()
                sinceRanking = 0
            }
        }
        draft.left += waiting
        return (draft, state)
    }

    /// How often a node has been tried.
    var tries: Int { state.tries }

    private var isServerLeft: Bool { draft.left.contains { task.servers.contains($0) } }

    /// Servers before nodes that only have etcd; in an upgrade these wait for them, as workers do.
    private mutating func serviceControlPlane() {
        serviceOneByOne(task.servers.filter { !task.leaders.contains($0) })
        serviceOneByOne(task.servers.filter { task.leaders.contains($0) })
        if !task.controlPlaneFirst || !isServerLeft { serviceOneByOne(task.etcdNodes) }
    }

    /// In their order; a node that finds no room is tried again after the others.
    private mutating func serviceOneByOne(_ nodes: [Int]) {
        var remaining = nodes
        while true {
            let before = remaining.count
            remaining = remaining.filter { node in
                guard state.join(node, SearchState.PlacementOptions(mayCrowd: true)) else { return true }
                draft.waves.append(state.finish(isControlPlane: true))
                return false
            }
            if remaining.isEmpty || remaining.count == before { break }
        }
        draft.left += remaining
    }

    private mutating func rank() {
        waiting = ranking.order(waiting, in: state)
        for (place, node) in waiting.enumerated() { state.lateness[node] = place }
    }

    private var isFirstOfWorkers: Bool { !draft.waves.contains { !$0.isControlPlane } }

    private mutating func buildWave() -> DraftWave? {
        let (limit, isCanary) = task.nextWave(after: draft.waves)
        let isPatient = style.isPatient && enough < .max
        let line = line(upTo: limit)
        if let opening = openingOrder(of: line) {
            fill(from: opening, SearchState.PlacementOptions(), patience: .max, upTo: isPatient ? 1 : limit)
            if isPatient {
                fill(from: opening, SearchState.PlacementOptions(), patience: .max, upTo: min(limit, nodesNeeded))
            }
        } else if style.isThrifty {
            fillThriftily(from: line, upTo: limit)
        }
        if state.wave.nodes.isEmpty { fill(from: line, SearchState.PlacementOptions(), patience: patience, upTo: 1) }
        let most = isPatient ? min(limit, nodesNeeded) : limit
        fill(from: line, SearchState.PlacementOptions(), patience: patience, upTo: most)
        if style.mayCrowd {
            fill(from: line, SearchState.PlacementOptions(mayCrowd: true), patience: patience, upTo: most)
        }
        if state.wave.nodes.isEmpty {
            fill(from: waiting, SearchState.PlacementOptions(mayCrowd: true), patience: 0, upTo: most)
        }
        if state.wave.nodes.isEmpty { startTogether(upTo: limit) }
        return state.wave.nodes.isEmpty ? nil : state.finish(isControlPlane: false, isCanary: isCanary)
    }

    /// Who may leave now. Nodes that had better leave last are kept back while the others make a wave without them.
    private func line(upTo limit: Int) -> [Int] {
        guard style.isThrifty, !task.late.isEmpty else { return waiting }
        let others = waiting.filter { !task.late.contains($0) }
        return others.count > limit ? others : waiting
    }

    /// Begins a wave with nodes of which none can leave by itself, as rules between pods may have it.
    private mutating func startTogether(upTo limit: Int) {
        if indexed.relations.isTrivial || limit < 2 || waiting.count > 200 { return }
        for group in MustDrainTogetherNodeFinder.groups(of: waiting, in: state, upTo: limit)
        where state.mayJoin(together: group) {
            if state.join(group, SearchState.PlacementOptions(mayCrowd: true)) { return }
        }
    }

    /// How many nodes this wave must take because the waves after it could not.
    private var nodesNeeded: Int {
        guard let first = state.wave.nodes.first else { return 1 }
        func waves(_ count: Int) -> Int { (count + task.limits.maxOut - 1) / task.limits.maxOut }
        var later = enough - draft.waves.count - 1
        var here = waiting.count
        if task.limits.oneZoneAtATime {
            var zones: [Int: Int] = [:]
            for node in waiting { zones[indexed.zone[node], default: 0] += 1 }
            here = zones.removeValue(forKey: indexed.zone[first]) ?? 0
            later -= zones.values.reduce(0) { $0 + waves($1) }
        }
        return min(task.limits.maxOut, max(1, here - max(0, later) * task.limits.maxOut))
    }

    /// Nodes to prefer in this wave because of how the style opens, if any.
    private func openingOrder(of line: [Int]) -> [Int]? {
        switch style.opening {
        case .asOrdered: return nil
        case .emptiest:
            if !isFirstOfWorkers { return nil }
            let keyed = line.map { (node: $0, weight: Double(state.podsOnNode[$0].count) + 3 * ranking.chance[$0]) }
            return keyed.sorted { ($0.weight, $0.node) < ($1.weight, $1.node) }.map(\.node)
        case .allEmpty:
            let empty = line.filter { state.podsOnNode[$0].isEmpty }
            return empty.isEmpty ? nil : empty
        }
    }

    /// Nodes whose pods move only once, and those that cannot wait.
    private mutating func fillThriftily(from line: [Int], upTo most: Int) {
        let wavesLeft = (waiting.count + task.limits.maxOut - 1) / task.limits.maxOut
        var failures = 0
        for node in line where state.phase[node] == .waiting && state.mayJoin(node) {
            let isUrgent = ranking.pressure(of: node, in: state) >= Double(wavesLeft)
            if state.join(node, SearchState.PlacementOptions(settledOnly: !isUrgent)) {
                if state.wave.nodes.count >= most { return }
            } else {
                failures += 1
                if failures > patience + 2 * task.limits.maxOut { return }
            }
        }
    }

    /// - Parameters:
    ///   - patience: failures for want of room to bear once the wave has a node.
    ///   - most: how many nodes the wave may have in the end.
    private mutating func fill(
        from nodes: [Int],
        _ options: SearchState.PlacementOptions,
        patience: Int,
        upTo most: Int
    ) {
        if state.wave.nodes.count >= most { return }
        var failures = 0
        for node in nodes where state.phase[node] == .waiting && state.mayJoin(node) {
            if state.join(node, options) {
                if state.wave.nodes.count >= most { return }
            } else {
                failures += 1
                if failures > patience && !state.wave.nodes.isEmpty { return }
            }
        }
    }

    private var patience: Int { indexed.cluster.nodes.count <= 300 ? 1_000_000 : 40 }
}
