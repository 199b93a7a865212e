/// A wave by number, as the search makes it.
struct DraftWave {
    struct Move {
        var pod: Int
        var from: Int
        /// The same as `from` for a pod that waits for its node, or that nobody makes again.
        var to: Int
    }

    var nodes: [Int]
    var rounds: Int
    var moves: [Move]
    /// Evictions by limit, ascending.
    var evictionsByLimit: [(limit: Int, evictions: Int)]
    /// Pods that wait for their own node.
    var waitingPodCount = 0
    var isControlPlane: Bool
    var isCanary = false
    /// Nodes that had better leave last.
    var primaryNodes = 0
    /// Rounds that it has only because of pods that came to its nodes in earlier waves.
    var extraRounds = 0
}

/// What one run of the search came to.
struct PlanDraft {
    var waves: [DraftWave] = []
    /// Nodes that found no place for their pods.
    var unplanned: [Int] = []
    /// Workers wait for control-plane nodes that could not go.
    var workersWait = false
    /// The way of searching that led here.
    var strategy: SearchStrategy?

    var rounds: Int { waves.reduce(0) { $0 + $1.rounds } }
    var evictions: Int { waves.reduce(0) { $0 + $1.moves.count } }

    var waitingPodCount: Int { waves.reduce(0) { $0 + $1.waitingPodCount } }

    var extraRounds: Int { waves.reduce(0) { $0 + $1.extraRounds } }

    /// Nodes that had better leave last, and leave before others.
    var earlyPrimaries: Int { waves.earlyPrimaries }

    /// Canary waves after the first. Each one is watched for the whole soak time.
    private var extraCanaries: Int { max(0, waves.count(where: \.isCanary) - 1) }

    /// Less is better: nodes left out, pods that wait for their node, waves, nodes that leave too early, rounds, evictions. A
    /// round that need not be is worth two waves.
    var cost: (Int, Int, Int, Int, Int, Int) {
        (
            unplanned.count, waitingPodCount, waves.count + 2 * extraRounds + extraCanaries, earlyPrimaries, rounds,
            evictions
        )
    }
}

extension [DraftWave] {
    /// Nodes that had better leave last, and leave before others.
    var earlyPrimaries: Int {
        let last = lastIndex { !$0.isControlPlane && $0.primaryNodes < $0.nodes.count } ?? 0
        return prefix(last).reduce(0) { $0 + $1.primaryNodes }
    }
}
