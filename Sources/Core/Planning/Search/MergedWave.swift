import PlanModel

/// One or more waves of the original plan that are drained together. The wave is still open, so that one more part can
/// join it without a new simulation of the others.
struct MergedWave {
    private let parts: [DraftWave]
    private var state: WaveSearchState
    /// True if this is one wave with its original pod moves.
    private let isOriginal: Bool

    init(replaying part: DraftWave, in start: WaveSearchState) {
        (parts, state, isOriginal) = ([part], start, true)
        state.begin(replaying: part)
    }

    /// Nil if the pods of all parts do not fit together.
    init?(adding part: DraftWave, to earlier: MergedWave?, in start: WaveSearchState) {
        parts = (earlier?.parts ?? []) + [part]
        isOriginal = false
        // Pod affinity is checked less strictly if a wave evicts all pods at once, so such a wave is planned anew.
        let base = earlier.flatMap { $0.isOriginal || $0.state.wave.rounds == 1 ? nil : $0.state }
        state = base ?? start
        state.wave.rounds = max(state.wave.rounds, parts.reduce(0) { $0 + $1.rounds })
        for node in base == nil ? parts.flatMap(\.nodes) : part.nodes {
            guard state.mayJoin(node) else { return nil }
            if state.join(node, WaveSearchState.PlacementOptions()) { continue }
            guard state.join(node, WaveSearchState.PlacementOptions(allowsExtraRounds: true)) else { return nil }
        }
    }

    /// Returns the merged wave, and the simulated state of the cluster when that wave has ended.
    func completed() -> (wave: DraftWave, end: WaveSearchState) {
        var end = state
        let wave = end.completeWave(isControlPlane: false, isCanary: parts.contains(where: \.isCanary))
        return (isOriginal ? parts[0] : wave, end)
    }

    /// Like `completed()`, with one more node in the wave. Nil if that node does not fit.
    func completed(with node: Int) -> (wave: DraftWave, end: WaveSearchState)? {
        var end = state
        guard end.mayJoin(node), end.join(node, WaveSearchState.PlacementOptions(allowsExtraRounds: true)) else {
            return nil
        }
        return (end.completeWave(isControlPlane: false), end)
    }

    /// True if this wave makes more pods move twice than draining `others` first, and then `part`.
    func hasMoreDoubleMoves(than others: MergedWave, andThen part: DraftWave) -> Bool {
        if state.wave.pods.allSatisfy({ state.phase[state.target[$0]] == .settled }) { return false }
        let first = others.completed()
        guard let second = MergedWave(adding: part, to: nil, in: first.end)?.completed() else { return false }
        let merged = completed()
        return merged.end.doubleMoves(merged.wave) > second.end.doubleMoves(first.wave)
            + second.end.doubleMoves(second.wave)
    }
}

extension WaveSearchState {
    /// The number of the wave's pods that must move twice, because their target node is drained in a later wave.
    fileprivate func doubleMoves(_ wave: DraftWave) -> Int { wave.moves.count { phase[$0.to] == .pending } }
}
