/// Handles a group of pods with affinity to each other. All of the pods move to other nodes, but stay in the same
/// topology domain, such as a zone.
///
/// Their PDB may let only some of the pods move at once. At least one pod then runs in the domain at every moment. So
/// the affinity stays satisfied during the whole wave.
extension WaveSearchState {
    private struct TopologyDomainKey: Hashable {
        var limit: Int
        var counter: Int
        var countIndex: Int
    }

    /// The topology domains, such as zones, that keep at least one running pod of `pods` at every moment of the wave.
    /// The pod affinity of the moving pods stays satisfied in these domains.
    func keptDomains(by pods: [Int]) -> [(tally: Int, place: Int)] {
        if relaxed.contains(.rounds) { return [] }
        var relays: [TopologyDomainKey: Int] = [:]
        for pod in pods {
            for tally in relations.ruleSet(of: pod).satisfies {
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

    /// Whether the pod can be evicted while pods that satisfy its affinity still run on its node. This is possible if
    /// their disruption limit, such as a PDB, does not allow evicting them all at once.
    func leavesBeforeMatchingPods(_ pod: Int) -> Bool {
        if relaxed.contains(.rounds) || !relations.ruleSet(of: pod).matchesOwnAffinity { return false }
        let kinds = indexed.relations.ruleSetOfPod
        let matchingPods = podsOnNode[nodeOfPod[pod]].filter { kinds[$0] == kinds[pod] }
        return countLimitUsage(matchingPods).contains { need in
            need.evictions > ledger.allowed[need.limit] && !ledger.perNodeLimits.contains(need.limit)
        }
    }
}
