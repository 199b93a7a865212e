import PlanModel

/// A wave of a candidate plan during the search. Nodes and pods are array indices instead of names.
struct DraftWave {
    struct Move {
        var pod: Int
        var from: Int
        /// The target node. Equals `from` if the pod stays Pending until its own node is back, or is not recreated.
        var to: Int
    }

    var nodes: [Int]
    var rounds: Int
    var moves: [Move]
    /// The number of evictions under each disruption limit, such as a PDB. Sorted by the index of the limit.
    var evictionsByLimit: [(limit: Int, evictions: Int)]
    /// The number of pods that stay Pending until their own node is back.
    var waitingPodCount = 0
    var isControlPlane: Bool
    var isCanary = false
    /// How many nodes of this wave run a database primary.
    var primaryNodeCount = 0
    /// How many extra batches of evictions this wave needs, because earlier waves moved pods onto its nodes.
    var extraRounds = 0
}

/// A candidate plan: the waves that one search has found.
struct PlanDraft {
    typealias Cost = (unplanned: Int, waitingPods: Int, waves: Int, earlyPrimaries: Int, rounds: Int, evictions: Int)

    var waves: [DraftWave] = []
    /// The nodes that are in no wave, because their pods could not be placed on other nodes.
    var unplanned: [Int] = []
    /// True if the plan has no workers because a control-plane node could not be planned. That node must be maintained
    /// before the workers.
    var areWorkersBlocked = false
    /// The search strategy that produced this candidate plan.
    var strategy: SearchStrategy?

    var rounds: Int { waves.reduce(0) { $0 + $1.rounds } }
    var evictions: Int { waves.reduce(0) { $0 + $1.moves.count } }

    var waitingPodCount: Int { waves.reduce(0) { $0 + $1.waitingPodCount } }

    var extraRounds: Int { waves.reduce(0) { $0 + $1.extraRounds } }

    /// Nodes with a database primary should be drained after all other workers. This is the number of such nodes that
    /// are drained earlier.
    var earlyPrimaries: Int { waves.earlyPrimaries }

    /// The number of canary waves after the first one. Each adds its observation time to the run.
    private var extraCanaries: Int { max(0, waves.count(where: \.isCanary) - 1) }

    /// The cost of the plan; lower is better. From most to least important:
    /// 1. Unplanned nodes.
    /// 2. Pending pods.
    /// 3. Waves. Pods that move twice can need an extra eviction batch, which counts as two waves.
    /// 4. Database primaries that are drained too early.
    /// 5. Eviction batches.
    /// 6. Evictions.
    var cost: Cost {
        (
            unplanned.count, waitingPodCount, waves.count + 2 * extraRounds + extraCanaries, earlyPrimaries, rounds,
            evictions
        )
    }
}

extension [DraftWave] {
    /// Nodes with a database primary should be the last workers to be drained. This is the number of such nodes that
    /// come too early.
    var earlyPrimaries: Int {
        let last = lastIndex { !$0.isControlPlane && $0.primaryNodeCount < $0.nodes.count } ?? 0
        return prefix(last).reduce(0) { $0 + $1.primaryNodeCount }
    }
}
