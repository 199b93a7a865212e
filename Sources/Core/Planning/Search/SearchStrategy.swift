/// One way to go about the search; several are tried and the best result kept.
struct SearchStrategy {
    enum FirstWaveChoice {
        /// No wave is special.
        case asOrdered
        /// The first wave takes the emptiest nodes: what they hold has to move again.
        case emptiest
        /// All nodes that hold nothing leave first, and make room.
        case allEmpty
    }

    var firstWave: FirstWaveChoice
    /// Fills waves first with nodes whose pods need to move only once.
    var prefersSingleMoves: Bool
    /// Takes nodes whose pods have to move twice only where the waves that are left could not do without.
    var defersDoubleMoves: Bool
    /// Fills each wave up also with nodes whose pods cost others a further round later: where that cannot be helped, it need not
    /// cost a wave as well.
    var allowsExtraRounds = false
    /// How much chance there is in the order of nodes.
    var noise: Double
    var seed: UInt64

    /// The list of styles, the same for the same numbers: as many as the size of the cluster affords, and about
    /// `effort` at most.
    static func all(pods: Int, nodes: Int, effort: Int) -> [SearchStrategy] {
        let openings: [FirstWaveChoice] = [.emptiest, .allEmpty, .asOrdered]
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
