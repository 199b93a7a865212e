import PlanModel

/// Plans the workers with room in their first waves, and then adds one control-plane node to each of these.
struct MixedWaveSearch {
    let search: MultiStrategyWaveSearch

    /// Each control-plane node gets its own wave if it cannot go beside workers.
    func best(from start: WaveSearchState) -> (draft: PlanDraft, end: WaveSearchState) {
        mixed(from: start) ?? search.best(from: start)
    }

    private func mixed(from start: WaveSearchState) -> (draft: PlanDraft, end: WaveSearchState)? {
        let task = start.task
        guard !task.besideWorkers.isEmpty, !task.workers.isEmpty, task.limits.maxOut > 1 else { return nil }
        var workers = task
        (workers.apiServerNodes, workers.etcdNodes, workers.besideWorkers) = ([], [], [])
        workers.reservedSlots = task.besideWorkers.count
        var workersStart = start
        workersStart.begin(workers)
        var workerSearch = search
        workerSearch.isValid = { _ in true }
        let found = workerSearch.best(from: workersStart)
        guard found.draft.unplanned.isEmpty else { return nil }

        var mixer = WaveMixer(start)
        mixer.state.podsWaitingForNode = found.end.podsWaitingForNode
        guard let waves = mixer.mix(found.draft.waves) else { return nil }
        var draft = found.draft
        draft.waves = waves
        return search.isValid(draft) ? (draft, mixer.state) : nil
    }
}

/// Simulates the waves of the workers again, together with the control-plane nodes.
private struct WaveMixer {
    var state: WaveSearchState
    private var queue: ArraySlice<Int>
    private var waves: [DraftWave] = []
    /// The planned moves hold as long as no control-plane node has had a pod to move.
    private var hasOriginalMoves = true

    init(_ start: WaveSearchState) {
        let task = start.task
        let servers = task.apiServerNodes
        queue =
            (servers.filter { !task.leaders.contains($0) } + servers.filter(task.leaders.contains) + task.etcdNodes)[
                ...
            ]
        state = start
    }

    /// Returns nil if some pods do not fit.
    mutating func mix(_ parts: [DraftWave]) -> [DraftWave]? {
        for (position, part) in parts.enumerated() {
            for node in part.nodes { state.drainPosition[node] = position }
        }
        for part in parts {
            guard part.isCanary || addOwnWaves(until: state.task.besideWorkers.contains), add(part) else { return nil }
        }
        return addOwnWaves(until: { _ in false }) ? waves : nil
    }

    private mutating func addOwnWaves(until isEnd: (Int) -> Bool) -> Bool {
        while let node = queue.first, !isEnd(node) {
            hasOriginalMoves = hasOriginalMoves && state.podsOnNode[node].isEmpty
            guard state.join(node, WaveSearchState.PlacementOptions(allowsExtraRounds: true)) else { return false }
            waves.append(state.completeWave(isControlPlane: true))
            queue.removeFirst()
        }
        return true
    }

    private mutating func add(_ part: DraftWave) -> Bool {
        let node = part.isCanary ? nil : queue.first
        let isReplayed = hasOriginalMoves && node.map { state.podsOnNode[$0].isEmpty } != false
        let workers = isReplayed ? MergedWave(replaying: part, in: state) : MergedWave(adding: part, to: nil, in: state)
        guard let workers else { return false }
        let joined = node.flatMap(workers.completed(with:))
        let (wave, end) = joined ?? workers.completed()
        if joined != nil { queue.removeFirst() }
        hasOriginalMoves = isReplayed && wave.moves.map(\.to) == part.moves.map(\.to)
        waves.append(wave)
        state = end
        return true
    }
}
