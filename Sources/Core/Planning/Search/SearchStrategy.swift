import PlanModel

/// One strategy for building waves. The search tries several and keeps the best result.
struct SearchStrategy {
    enum FirstWaveStrategy {
        /// The first wave is built like any other.
        case asOrdered
        /// The first wave takes the nodes with the fewest pods. Its pods must move twice, because no maintained node
        /// exists yet to receive them.
        case emptiest
        /// All empty nodes are maintained first. Pods from later waves can then move to those nodes and stay there.
        case allEmpty
    }

    var firstWave: FirstWaveStrategy
    /// If true, waves are filled first with nodes whose pods need to move only once.
    var prefersSingleMoves: Bool
    /// If true, the search postpones a node when its pods would have to move twice. The later waves must have room for
    /// that node.
    var defersDoubleMoves: Bool
    /// If true, a node may receive pods even if they make its later drain slower. This can save a wave.
    var allowsExtraRounds = false
    /// The amount of randomness in the order of nodes.
    var noise: Double
    var seed: UInt64

    /// The strategies to try. The list is deterministic, shorter for large clusters, and limited by `effort`.
    static func all(pods: Int, nodes: Int, effort: Int) -> [SearchStrategy] {
        let openings: [FirstWaveStrategy] = [.emptiest, .allEmpty, .asOrdered]
        let plain = openings.flatMap { opening in
            [true, false].map {
                SearchStrategy(firstWave: opening, prefersSingleMoves: $0, defersDoubleMoves: false, noise: 0, seed: 0)
            }
        }
        let deferring = SearchStrategy(
            firstWave: .emptiest,
            prefersSingleMoves: true,
            defersDoubleMoves: true,
            noise: 0,
            seed: 0
        )
        let afforded = 500_000 / max(1, pods + 10 * nodes)
        if afforded <= plain.count { return Array(plain.prefix(max(2, afforded - 1))) + [deferring] }
        let full = SearchStrategy(
            firstWave: .emptiest,
            prefersSingleMoves: true,
            defersDoubleMoves: false,
            allowsExtraRounds: true,
            noise: 0,
            seed: 0
        )
        let noiseLevels = [0.15, 0.4, 1.0]
        let noisy = (0..<max(0, min(effort / 8, afforded) - plain.count)).map { turn in
            SearchStrategy(
                firstWave: openings[turn / 4 % openings.count],
                prefersSingleMoves: !turn.isMultiple(of: 4),
                defersDoubleMoves: turn % 4 > 1,
                allowsExtraRounds: turn % 5 == 4,
                noise: noiseLevels[turn / 12 % noiseLevels.count],
                seed: UInt64(turn + 1)
            )
        }
        return plain + [deferring, full] + noisy
    }
}
