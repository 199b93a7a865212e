import PlanModel

/// Handles pods that have affinity to each other and move within one topology domain, such as a zone.
///
/// If their PDB keeps one of them running, the affinity stays satisfied during the whole wave.
extension WaveSearchState {
    private struct TopologyDomainKey: Hashable {
        var limit: Int
        var counter: Int
        var countIndex: Int
    }

    /// The topology domains, such as zones, that keep at least one of `pods` running throughout the wave.
    func keptDomains(by pods: [Int]) -> [(tally: Int, place: Int)] {
        if ignoredRules.contains(.rounds) { return [] }
        var relays: [TopologyDomainKey: Int] = [:]
        for pod in pods {
            for tally in relations.ruleSet(of: pod).satisfiedAffinityCounters {
                let countIndex = indexed.relations.countIndex(tally, target[pod])
                if countIndex < 0 || indexed.relations.countIndex(tally, nodeOfPod[pod]) != countIndex { continue }
                ledger.forEachLimit(of: pod) {
                    relays[TopologyDomainKey(limit: $0, counter: tally, countIndex: countIndex), default: 0] += 1
                }
            }
        }
        let kept = relays.filter { relay, pods in
            pods > ledger.allowed[relay.limit] && !ledger.perNodeLimits.contains(relay.limit)
        }
        return kept.keys.map { ($0.counter, $0.countIndex) }
    }

    /// True if this pod must leave while pods that it needs to be near are still on its node. This happens if similar
    /// pods have affinity to each other, and a PDB forbids evicting them together.
    func leavesBeforeMatchingPods(_ pod: Int) -> Bool {
        if ignoredRules.contains(.rounds) || !relations.ruleSet(of: pod).matchesOwnAffinity { return false }
        let kinds = indexed.relations.ruleSetOfPod
        let matchingPods = podsOnNode[nodeOfPod[pod]].filter { kinds[$0] == kinds[pod] }
        return countLimitUsage(matchingPods).contains { need in
            need.evictions > ledger.allowed[need.limit] && !ledger.perNodeLimits.contains(need.limit)
        }
    }
}
