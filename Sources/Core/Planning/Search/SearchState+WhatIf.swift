import ClusterModel

/// What would be if one node left by itself; the state is the same afterwards.
extension SearchState {
    /// Whether the node could leave without some rules.
    mutating func canLeave(_ node: Int, without rules: PlacementRules) -> Bool {
        let before = phase[node]
        lookAt(node, as: .waiting)
        relaxed = rules
        let isFree = join(node, PlacementOptions(mayCrowd: true))
        if isFree { abandon() }
        relaxed = []
        lookAt(node, as: before)
        return isFree
    }

    private mutating func lookAt(_ node: Int, as phase: DrainPhase) {
        if self.phase[node] == phase { return }
        settledRoom.remove(node)
        waitingRoom.remove(node)
        self.phase[node] = phase
        demand[node] = phase == .waiting ? countDemand(podsOnNode[node]) : []
        refreshRoom(node)
    }

    /// The pods of `node` that find no other place, though none of them waits; bare pods look for none.
    mutating func unschedulable(of node: Int, without rules: PlacementRules = []) -> [Int] {
        brokenRules(for: node, without: rules).keys.sorted()
    }

    /// The same pods, each with the rules that keep it from the best of the nodes on which it may run.
    mutating func brokenRules(for node: Int, without rules: PlacementRules = []) -> [Int: PlacementRules] {
        let before = (phase: phase[node], podsWaitingForNode: podsWaitingForNode)
        podsWaitingForNode = []
        lookAt(node, as: .waiting)
        relaxed = rules
        takeOut(node)
        wave.rounds = rules.contains(.rounds) ? 1 : rounds(of: node)
        var log: [UndoEntry] = []
        let broken = settleResidents(of: node, &log)
        rollBack(log) { $0.putBack(node) }
        wave = CurrentWave()
        relaxed = []
        lookAt(node, as: before.phase)
        podsWaitingForNode = before.podsWaitingForNode
        return broken
    }

    private mutating func settleResidents(of node: Int, _ log: inout [UndoEntry]) -> [Int: PlacementRules] {
        let pods = podsOnNode[node].filter { indexed.fate[$0] != .ends && indexed.cluster.pods[$0].owner != nil }
        var left = pods.sorted { (indexed.size[$1], $0) < (indexed.size[$0], $1) }
        var count = Int.max
        while left.count < count {
            count = left.count
            var failed: [Int] = []
            for pod in left where place([pod], PlacementOptions(mayCrowd: true), log: &log) != nil {
                failed.append(pod)
            }
            left = failed
        }
        var broken: [Int: PlacementRules] = [:]
        for pod in left { broken[pod] = leastBroken(for: pod) }
        // Rules that only the whole wave answers.
        while let odd = pods.first(where: { target[$0] >= 0 && !relaxed.contains(.spread) && !isEven($0) }) {
            vacate(odd)
            broken[odd] = .spread
        }
        if !relaxed.contains(.affinity), !isGrounded(pods) {
            for pod in pods where target[pod] >= 0 && !relations.kind(of: pod).needs.isEmpty { broken[pod] = .affinity }
        }
        return broken
    }

    /// What keeps a pod without a place from the node that lacks the least.
    private func leastBroken(for pod: Int) -> PlacementRules {
        let check = InterPodRuleCheck(pod, relations, mayBeFirst: wave.rounds == 1, loose: false, relaxed: relaxed)
        let nodes = indexed.places.nodes(for: pod).filter { phase[$0] == .settled || phase[$0] == .waiting }
        let broken = nodes.map { node in
            let hasRoom = free.covers(indexed.requests, pod, at: node) && indexed.leavesReserve(pod, on: node, in: free)
            return check.broken(on: node, relations).union(hasRoom ? [] : .room)
        }
        return broken.min { ($0.count, $0.rank) < ($1.count, $1.rank) } ?? .node
    }

    /// A pod in the domain of a node that keeps `pod` away from there, and where it stands.
    func neighbour(of pod: Int, near node: Int, leaving: Int) -> (pod: Int, node: Int)? {
        let rules = indexed.relations
        for tally in relations.kind(of: pod).avoids {
            let place = rules.place(tally, node)
            if place < 0 { continue }
            for other in at.indices where other != pod && at[other] >= 0 && at[other] != leaving {
                let isNear = rules.place(tally, at[other]) == place
                if isNear, relations.kind(of: other).adds.contains(tally) { return (other, at[other]) }
            }
        }
        return nil
    }
}
