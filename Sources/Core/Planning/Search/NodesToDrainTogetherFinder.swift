import PlanModel

/// Finds nodes that might have to be drained together, because their pods need or block each other.
enum NodesToDrainTogetherFinder {
    /// Returns groups of nodes to try draining together, the best first. The first groups are nodes linked by pod
    /// affinity. The rest are all pairs of nodes with any inter-pod rules.
    static func groups(of waiting: [Int], in state: WaveSearchState, upTo limit: Int) -> [[Int]] {
        var groups: [[Int]] = []
        for node in waiting {
            let group = affinityGroup(by: node, among: waiting, state)
            if group.count > 1, group.count <= limit, !groups.contains(group) { groups.append(group) }
        }
        let related = waiting.filter { node in state.podsOnNode[node].contains { !state.relations.hasNoRules($0) } }
        for (index, first) in related.enumerated() {
            for second in related[(index + 1)...] { groups.append([first, second]) }
        }
        return groups
    }

    private static func affinityGroup(by node: Int, among waiting: [Int], _ state: WaveSearchState) -> [Int] {
        var group: Set<Int> = [node]
        var needs: Set<Int> = []
        while true {
            let before = group.count
            for pod in group.flatMap({ state.podsOnNode[$0] }) where !state.relations.hasNoRules(pod) {
                needs.formUnion(state.relations.ruleSet(of: pod).affinityCounters)
            }
            if needs.isEmpty { return [node] }
            for other in waiting where !group.contains(other) {
                let isNeeded = state.podsOnNode[other].contains { pod in
                    !state.relations.hasNoRules(pod)
                        && !needs.isDisjoint(with: state.relations.ruleSet(of: pod).satisfiedAffinityCounters)
                }
                if isNeeded { group.insert(other) }
            }
            if group.count == before { return group.sorted() }
        }
    }
}
