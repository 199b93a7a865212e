/// Pods that need one another in a domain, such as a zone, and stay in it though all of them change their nodes.
///
/// A budget that lets fewer go at once than there are keeps one of them there at any time: on its old node, or on its new one.
extension SearchState {
    private struct DomainKey: Hashable {
        var limit: Int
        var tally: Int
        var place: Int
    }

    /// The domains in which one of these pods stands at any time.
    func keptPlaces(by pods: [Int]) -> [(tally: Int, place: Int)] {
        if relaxed.contains(.rounds) { return [] }
        var relays: [DomainKey: Int] = [:]
        for pod in pods {
            for tally in relations.kind(of: pod).anchors {
                let place = indexed.relations.place(tally, target[pod])
                if place < 0 || indexed.relations.place(tally, at[pod]) != place { continue }
                ledger.forEachLimit(of: pod) {
                    relays[DomainKey(limit: $0, tally: tally, place: place), default: 0] += 1
                }
            }
        }
        let kept = relays.filter { relay, pods in
            pods > ledger.allowed[relay.limit] && !ledger.nodewise.contains(relay.limit)
        }
        return kept.keys.map { ($0.tally, $0.place) }
    }

    /// Whether a pod may go before its fellows: its node has more of them than may go at once.
    func leavesBeforeFellows(_ pod: Int) -> Bool {
        if relaxed.contains(.rounds) || !relations.kind(of: pod).groundsItself { return false }
        let kinds = indexed.relations.kindOf
        let matchingPods = podsOnNode[at[pod]].filter { kinds[$0] == kinds[pod] }
        return countDemand(matchingPods).contains { need in
            need.evictions > ledger.allowed[need.limit] && !ledger.nodewise.contains(need.limit)
        }
    }
}
