/// Tries every node order and every pod placement of a `RandomRuleCluster`, with an independent implementation of the
/// rules.
struct BruteForceSolver {
    private let puzzle: RandomRuleCluster
    private let nodes: Int
    private var seen: Set<Int> = []
    /// The maximum number of nodes that can be drained, over all orders.
    private(set) var maxDrainableNodes = 0

    init(_ puzzle: RandomRuleCluster) {
        self.puzzle = puzzle
        nodes = puzzle.zones.count
        explore(puzzle.home, left: (1 << nodes) - 1, recreated: 0)
    }

    /// - Parameter recreated: A bit set of the pods that were recreated, and so have the requests of their templates.
    private mutating func explore(_ home: [Int], left: Int, recreated: Int) {
        if maxDrainableNodes == nodes { return }
        var key = left << home.count | recreated
        for node in home { key = key * 5 + node }
        if !seen.insert(key).inserted { return }
        maxDrainableNodes = max(maxDrainableNodes, nodes - left.nonzeroBitCount)
        for wave in 1..<(1 << nodes) where wave & left == wave && wave.nonzeroBitCount <= puzzle.maxOut {
            if let rounds = rounds(home, wave) { place(home, home, wave, left, rounds, recreated, from: 0) }
        }
    }

    private func contains(_ wave: Int, _ node: Int) -> Bool { wave >> node & 1 == 1 }

    /// The last healthy replica stays until a replacement is Ready, whatever the PDB allows.
    private func evictionsAtOnce(of app: Int) -> Int {
        min(puzzle.apps[app].allowed, max(1, puzzle.app.count { $0 == app } - 1))
    }

    /// The eviction rounds that the slowest node of the wave needs. Nil if the zone limit or a PDB forbids the wave.
    private func rounds(_ home: [Int], _ wave: Int) -> Int? {
        if let limit = puzzle.perZone {
            for zone in 0...1 {
                let out = (0..<nodes).count { contains(wave, $0) && puzzle.zones[$0] == zone }
                if out > limit { return nil }
            }
        }
        var rounds = 1
        var totals = puzzle.apps.map { _ in 0 }
        for node in 0..<nodes where contains(wave, node) {
            var counts = puzzle.apps.map { _ in 0 }
            for pod in home.indices where home[pod] == node { counts[puzzle.app[pod]] += 1 }
            for (app, count) in counts.enumerated() {
                totals[app] += count
                rounds = max(rounds, (count + evictionsAtOnce(of: app) - 1) / evictionsAtOnce(of: app))
            }
        }
        for (app, count) in totals.enumerated() where count > rounds * evictionsAtOnce(of: app) { return nil }
        return rounds
    }

    private mutating func place(
        _ before: [Int],
        _ home: [Int],
        _ wave: Int,
        _ left: Int,
        _ rounds: Int,
        _ recreated: Int,
        from start: Int
    ) {
        var pod = start
        while pod < home.count, !contains(wave, before[pod]) { pod += 1 }
        if pod == home.count {
            if fitsOnReturn(home, wave, recreated), satisfiesRulesOnReturn(home, wave),
                fitsInAnyOrder(home, wave, recreated),
                isAllowed(before, home, wave, rounds),
                !hasNeedlessWait(before, home, wave, recreated)
            {
                explore(home, left: left & ~wave, recreated: recreated)
            }
            return
        }
        for node in 0..<nodes where !contains(wave, node) && hasCapacity(home, node, recreated, for: pod) {
            var next = home
            next[pod] = node
            place(before, next, wave, left, rounds, recreated | 1 << pod, from: pod + 1)
        }
        if mayWaitForNode(pod, before, wave) {
            place(before, home, wave, left, rounds, recreated | 1 << pod, from: pod + 1)
        }
    }

    /// True if every node of the wave can fit the replacements of the pods that wait for it.
    private func fitsOnReturn(_ home: [Int], _ wave: Int, _ recreated: Int) -> Bool {
        home.indices.allSatisfy { !contains(wave, home[$0]) || hasCapacity(home, home[$0], recreated, for: $0) }
    }

    /// True if the affinity and topology spread of all waiting pods are satisfied once all nodes are back.
    private func satisfiesRulesOnReturn(_ home: [Int], _ wave: Int) -> Bool {
        let waiting = home.indices.filter { contains(wave, home[$0]) }
        let all = Array(home.indices)
        for pod in waiting {
            if let topology = puzzle.apps[puzzle.app[pod]].spread, !isEven(pod, home, all, topology, 0) { return false }
        }
        var open = waiting.filter { puzzle.apps[puzzle.app[$0]].needs != nil }
        while !open.isEmpty {
            let next = open.firstIndex { pod in
                guard let (app, topology) = puzzle.apps[puzzle.app[pod]].needs else { return true }
                let there = all.filter { puzzle.app[$0] == app && !open.contains($0) }
                return there.contains { domain(home[$0], topology) == domain(home[pod], topology) }
                    || app == puzzle.app[pod] && there.isEmpty
            }
            guard let next else { return false }
            open.remove(at: next)
        }
        return true
    }

    /// True if no waiting pod can lose its node to another. Each node must fit all pods that might come there, or these
    /// pods must be interchangeable.
    private func fitsInAnyOrder(_ home: [Int], _ wave: Int, _ recreated: Int) -> Bool {
        let waiting = home.indices.filter { contains(wave, home[$0]) }
        func reaches(_ pod: Int, _ node: Int) -> Bool {
            puzzle.apps[puzzle.app[pod]].volumeZone.map { $0 == puzzle.zones[node] } ?? true
        }
        return waiting.map { home[$0] }.allSatisfy { node in
            let candidates = waiting.filter { reaches($0, node) }
            var crowded = home
            for pod in candidates { crowded[pod] = node }
            if candidates.allSatisfy({ hasCapacity(crowded, node, recreated, for: $0) }) { return true }
            return candidates.allSatisfy { one in
                candidates.allSatisfy { other in
                    let (app, otherApp) = (puzzle.apps[puzzle.app[one]], puzzle.apps[puzzle.app[other]])
                    return reaches(one, home[other])
                        && (app.template ?? app.size) == (otherApp.template ?? otherApp.size)
                        && app.hasDisk == otherApp.hasDisk && app.hasDevice == otherApp.hasDevice
                }
            }
        }
    }

    /// True if the pod can return to its node and its PDB allows the wait.
    ///
    /// No pod of that PDB may leave another node of the wave. The PDB must allow all evictions from this node at once,
    /// unless this pod is evicted last.
    private func mayWaitForNode(_ pod: Int, _ before: [Int], _ wave: Int) -> Bool {
        let app = puzzle.apps[puzzle.app[pod]]
        if let zone = app.volumeZone, zone != puzzle.zones[before[pod]] { return false }
        let matchingPods = before.indices.filter { puzzle.app[$0] == puzzle.app[pod] && contains(wave, before[$0]) }
        return (matchingPods.count <= app.allowed || app.leavesOneByOne)
            && matchingPods.allSatisfy { before[$0] == before[pod] }
    }

    /// The pods that wait for their node after all other pods of their PDB have left it one at a time.
    private func lastToLeave(_ before: [Int], _ home: [Int], _ leaving: [Int]) -> [Int] {
        leaving.filter { pod in
            let app = puzzle.apps[puzzle.app[pod]]
            return home[pod] == before[pod] && leaving.count { puzzle.app[$0] == puzzle.app[pod] } > app.allowed
        }
    }

    /// True if a pod waits although another node could take it, with all other placements unchanged. A waiting pod
    /// outlasts all evictions, so the number of rounds does not matter.
    private func hasNeedlessWait(_ before: [Int], _ home: [Int], _ wave: Int, _ recreated: Int) -> Bool {
        home.indices.contains { pod in
            guard contains(wave, home[pod]) else { return false }
            return (0..<nodes).contains { node in
                var other = home
                other[pod] = node
                return !contains(wave, node) && hasCapacity(home, node, recreated, for: pod)
                    && isAllowed(before, other, wave, 1)
            }
        }
    }

    private func hasCapacity(_ home: [Int], _ node: Int, _ recreated: Int, for pod: Int) -> Bool {
        let app = puzzle.apps[puzzle.app[pod]]
        if let zone = app.volumeZone, zone != puzzle.zones[node] { return false }
        let others = home.indices.filter { home[$0] == node && $0 != pod }
        func count(_ isMeant: (RandomRuleCluster.WorkloadSpec) -> Bool) -> Int {
            others.count { isMeant(puzzle.apps[puzzle.app[$0]]) }
        }
        if app.hasDisk, let limit = puzzle.diskLimit, count(\.hasDisk) >= limit { return false }
        if app.hasDevice, count(\.hasDevice) >= puzzle.devices[node] { return false }
        let load = others.reduce(app.template ?? app.size) { load, other in
            let app = puzzle.apps[puzzle.app[other]]
            return load + (recreated >> other & 1 == 1 ? app.template ?? app.size : app.size)
        }
        return load <= RandomRuleCluster.capacity
    }

    /// Checks the inter-pod rules. A waiting pod still blocks other pods on its node, but does not satisfy their
    /// affinity.
    private func isAllowed(_ before: [Int], _ home: [Int], _ wave: Int, _ rounds: Int) -> Bool {
        let leaving = home.indices.filter { contains(wave, before[$0]) }
        for pod in leaving {
            for other in home.indices where other != pod && conflict(pod, other, home) { return false }
        }
        let moved = leaving.filter { home[$0] != before[$0] }
        let placed = home.indices.filter { !contains(wave, home[$0]) }
        let last = lastToLeave(before, home, leaving)
        if Set(last.map { puzzle.app[$0] }).count < last.count { return false }
        for pod in moved {
            guard let topology = puzzle.apps[puzzle.app[pod]].spread else { continue }
            if !isEven(pod, home, placed + last, topology, wave) { return false }
        }
        return satisfiesAffinity(moved, placed, before, home, rounds)
    }

    private func domain(_ node: Int, _ topology: RandomRuleCluster.Topology) -> Int {
        topology == .host ? node : puzzle.zones[node]
    }

    private func conflict(_ pod: Int, _ other: Int, _ home: [Int]) -> Bool {
        let (first, second) = (puzzle.apps[puzzle.app[pod]], puzzle.apps[puzzle.app[other]])
        if first.bindsPort, second.bindsPort, home[pod] == home[other] { return true }
        if let (app, topology) = first.avoids, app == puzzle.app[other] {
            if domain(home[pod], topology) == domain(home[other], topology) { return true }
        }
        if let (app, topology) = second.avoids, app == puzzle.app[pod] {
            if domain(home[pod], topology) == domain(home[other], topology) { return true }
        }
        return false
    }

    private func isEven(
        _ pod: Int,
        _ home: [Int],
        _ pods: [Int],
        _ topology: RandomRuleCluster.Topology,
        _ wave: Int
    ) -> Bool {
        let honors = puzzle.apps[puzzle.app[pod]].honorsTaints
        var counts: [Int: Int] = [:]
        for node in 0..<nodes where !(honors && contains(wave, node)) {
            let here = pods.count { home[$0] == node && puzzle.app[$0] == puzzle.app[pod] }
            counts[domain(node, topology), default: 0] += here
        }
        return (counts[domain(home[pod], topology)] ?? 0) - (counts.values.min() ?? 0) <= 1
    }

    /// True if the domain always has a pod of the workload, because more pods move within it than the PDB allows at
    /// once.
    private func keepsOne(
        _ app: Int,
        _ topology: RandomRuleCluster.Topology,
        near node: Int,
        _ moves: [(Int, Int)]
    ) -> Bool {
        let zone = domain(node, topology)
        return moves.count { domain($0.0, topology) == zone && domain($0.1, topology) == zone }
            > evictionsAtOnce(of: app)
    }

    private func satisfiesAffinity(_ moved: [Int], _ pods: [Int], _ before: [Int], _ home: [Int], _ rounds: Int) -> Bool
    {
        var open = moved.filter { puzzle.apps[puzzle.app[$0]].needs != nil }
        var placed = Set(pods).subtracting(open)
        while !open.isEmpty {
            let next = open.first { pod in
                guard let (app, topology) = puzzle.apps[puzzle.app[pod]].needs else { return true }
                let meant = home.indices.filter { puzzle.app[$0] == app }
                let isInSameDomain = meant.contains { other in
                    placed.contains(other) && domain(home[other], topology) == domain(home[pod], topology)
                }
                let moves = moved.filter { puzzle.app[$0] == app }.map { (before[$0], home[$0]) }
                if isInSameDomain || keepsOne(app, topology, near: home[pod], moves) { return true }
                return app == puzzle.app[pod] && rounds == 1 && meant.allSatisfy { !placed.contains($0) }
            }
            guard let next else { return false }
            open.removeAll { $0 == next }
            placed.insert(next)
        }
        return true
    }
}

extension RandomRuleCluster.WorkloadSpec {
    /// True if the PDB allows one eviction at a time. Any pod can then be the last, because all have the same kind of
    /// volume.
    fileprivate var leavesOneByOne: Bool { allowed == 1 }
}
