import PlanModel

/// An assignment of workers to waves, with a random seed for the pod placement of each wave.
struct NodeToWaveAssignment {
    /// The nodes of each wave.
    var waves: [[Int]]
    /// The random seed for the pod placement of each wave.
    var seeds: [UInt64]

    init(_ drafts: [DraftWave], left: [Int]) {
        waves = drafts.filter { !$0.isControlPlane }.map(\.nodes)
        if !left.isEmpty { waves.append(left) }
        seeds = Array(repeating: 0, count: waves.count)
    }

    /// Makes a small random change to the assignment of nodes to waves. Returns the index of the first affected wave,
    /// or nil if the chosen change is not possible.
    mutating func mutate(_ generator: inout SeededRandomGenerator) -> Int? {
        // There are no waves to change if the cluster has no workers.
        if waves.isEmpty { return nil }
        let count = waves.count
        let first = generator.randomIndex(count)
        let second = generator.randomIndex(count)
        switch generator.randomIndex(10) {
        case 0:
            seeds[first] = generator.next()
            return first
        case 1 where first != second:
            waves.swapAt(first, second)
            seeds.swapAt(first, second)
            return min(first, second)
        case 2...5 where first != second && !waves[first].isEmpty && !waves[second].isEmpty:
            let left = generator.randomIndex(waves[first].count)
            let right = generator.randomIndex(waves[second].count)
            (waves[first][left], waves[second][right]) = (waves[second][right], waves[first][left])
            return min(first, second)
        case 6...9 where first != second && !waves[first].isEmpty:
            let node = waves[first].remove(at: generator.randomIndex(waves[first].count))
            waves[second].append(node)
            return min(first, second)
        default: return nil
        }
    }

    /// Appends an empty wave.
    mutating func appendWave() {
        waves.append([])
        seeds.append(0)
    }

    /// Removes a wave, and spreads its nodes randomly over the other waves.
    mutating func removeWave(_ wave: Int, _ generator: inout SeededRandomGenerator) {
        let nodes = waves.remove(at: wave)
        seeds.remove(at: wave)
        if waves.isEmpty { return waves = [nodes] }
        for node in nodes { waves[generator.randomIndex(waves.count)].append(node) }
    }
}

extension SeededRandomGenerator {
    /// A random number in `0..<bound`. The bound must be positive.
    mutating func randomIndex(_ bound: Int) -> Int { Int(next() % UInt64(bound)) }
}

/// The result of simulating the drains for one assignment of workers to waves.
struct NodeToWaveAssignmentResult {
    /// The simulated cluster at the start of each wave.
    var starts: [WaveSearchState]
    var waves: [DraftWave]
    var end: WaveSearchState
    /// The nodes that fit into none of the waves.
    var unplanned: [Int]

    /// The cost of this result, which the optimizer tries to minimize. Each node that fits into no wave adds a high
    /// penalty.
    var cost: Double {
        var cost = 12 * Double(unplanned.count) + 6 * Double(waves.earlyPrimaries)
        for wave in waves {
            cost +=
                Double(wave.moves.count + 3 * wave.waitingPodCount) + 4 * Double(wave.rounds - 1 + 6 * wave.extraRounds)
        }
        return cost
    }
}
