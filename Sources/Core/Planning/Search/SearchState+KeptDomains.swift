/// Pods that need one another in a domain, such as a zone, and stay in it though all of them change their nodes.
///
/// A budget that lets fewer go at once than there are keeps one of them there at any time: on its old node, or on its new one.
extension SearchState {
    private struct DomainKey: Hashable {
        var limit: Int
        var counter: Int
        var countIndex: Int
    }

    /// The domains in which one of these pods stands at any time.
    func keptDomains(by pods: [Int]) -> [(tally: Int, place: Int)] {
        if relaxed.contains(.rounds) { return [] }
        var relays: [DomainKey: Int] = [:]
        for pod in pods {
            for tally in relations.ruleSet(of: pod).satisfies {
                let place = indexed.relations.countIndex(tally, target[pod])
                if place < 0 || indexed.relations.countIndex(tally, nodeOfPod[pod]) != place { continue }
                ledger.forEachLimit(of: pod) {
                    relays[DomainKey(limit: $0, counter: tally, countIndex: place), default: 0] += 1
                }
            }
        }
        let kept = relays.filter { relay, pods in
            pods > ledger.allowed[relay.limit] && !ledger.perNodeLimits.contains(relay.limit)
        }
        return kept.keys.map { ($0.counter, $0.countIndex) }
    }

    /// Whether a pod may go before its fellows: its node has more of them than may go at once.
    func leavesBeforeMatchingPods(_ pod: Int) -> Bool {
        if relaxed.contains(.rounds) || !relations.ruleSet(of: pod).matchesOwnAffinity { return false }
        let kinds = indexed.relations.ruleSetOfPod
        let matchingPods = podsOnNode[nodeOfPod[pod]].filter { kinds[$0] == kinds[pod] }
        return countLimitUsage(matchingPods).contains { need in
            need.evictions > ledger.allowed[need.limit] && !ledger.perNodeLimits.contains(need.limit)
        }
    }
}
