import PlanModel

/// For each inter-pod rule, such as anti-affinity: the number of matching pods in each topology domain. The counts are
/// updated while the search moves pods.
struct MatchingPodsPerTopologyDomain {
    let relations: InterPodRules
    private(set) var counts: PagedCounts
    /// For each inter-pod rule: the number of matching pods in the whole cluster. For pod affinity, unscheduled pods
    /// count too.
    private(set) var totals: [Int32]
    /// For each topology spread constraint and topology domain: the number of nodes that the constraint includes.
    /// Indexed like `counts`.
    private var eligibleNodes: PagedCounts

    init(_ relations: InterPodRules, _ initial: InitialPodPlacement, nodes: Int) {
        self.relations = relations
        counts = initial.counts
        totals = initial.totals
        eligibleNodes = PagedCounts(count: relations.countArrayLength)
        let spreads = Set(relations.ruleSets.lazy.flatMap { $0.spreads.map(\.counter) })
        for counter in spreads.sorted() {
            for node in 0..<nodes {
                let index = relations.countIndex(counter, node)
                if index >= 0 { eligibleNodes.add(1, at: index) }
            }
        }
    }

    @inline(__always)
    func ruleSet(of pod: Int) -> InterPodRules.RuleSet { relations.ruleSets[Int(relations.ruleSetOfPod[pod])] }

    func needsWholeWaveCheck(_ pod: Int) -> Bool {
        relations.ruleSetOfPod[pod] != 0 && relations.ruleSets[Int(relations.ruleSetOfPod[pod])].needsWholeWaveCheck
    }

    func hasNoRules(_ pod: Int) -> Bool { relations.ruleSetOfPod[pod] == 0 }

    /// Updates the counts of matching pods when a pod is added to a node (`change` is 1) or removed from it (-1).
    mutating func countPod(_ pod: Int, on node: Int, by change: Int32) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(relations.ruleSets[Int(relations.ruleSetOfPod[pod])].incrementedCounters, node, change)
        if relations.hasAffinity { countForAffinity(pod, on: node, by: change) }
    }

    /// Counts an evicted pod that stays Pending until its node is uncordoned. It counts for host ports and
    /// anti-affinity, but not for affinity or topology spread.
    mutating func countWaitingPod(_ pod: Int, on node: Int, by change: Int32) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(ruleSet(of: pod).incrementedCounters.filter { !relations.counters[$0].isSpread }, node, change)
    }

    /// Adds the last evicted pod to the topology spread counts. That pod still runs on its old node while the other
    /// pods are scheduled.
    mutating func countLastEviction(_ pod: Int, on node: Int) {
        add(
            ruleSet(of: pod).incrementedCounters.filter {
                relations.counters[$0].isSpread && !relations.countersIgnoringCordons.contains($0)
            },
            node,
            1
        )
    }

    /// Removes a pod from the counts of the inter-pod rules, once the pod has finished terminating.
    mutating func removeTerminated(_ pod: Int, on node: Int) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(ruleSet(of: pod).incrementedCounters, node, -1)
        for counter in ruleSet(of: pod).satisfiedAffinityCounters { totals[counter] -= 1 }
    }

    mutating func countForAffinity(_ pod: Int, on node: Int, by change: Int32) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(relations.ruleSets[Int(relations.ruleSetOfPod[pod])].satisfiedAffinityCounters, node, change)
    }

    /// Counts one more pod for an affinity rule. Use this if a matching pod is always running in the topology domain.
    ///
    /// - Parameter index: the domain's position in `counts`.
    mutating func addAlwaysRunningPod(to counter: Int, at index: Int) {
        totals[counter] += 1
        counts.add(1, at: index)
    }

    @inline(__always)
    private mutating func add(_ counters: [Int], _ node: Int, _ change: Int32) {
        for counter in counters {
            totals[counter] += change
            let index = relations.countIndex(counter, node)
            if index >= 0 { counts.add(change, at: index) }
        }
    }

    /// Updates the topology spread counts when `node` is cordoned (`change` is -1) or uncordoned (1). `remaining` lists
    /// the pods that stay on the node.
    mutating func countNode(_ node: Int, remaining: [Int], by change: Int32) {
        for counter in relations.countersIgnoringCordons {
            let index = relations.countIndex(counter, node)
            if index < 0 { continue }
            eligibleNodes.add(change, at: index)
            for pod in remaining where ruleSet(of: pod).incrementedCounters.contains(counter) {
                counts.add(change, at: index)
            }
        }
    }

    @inline(__always)
    func count(_ counter: Int, at node: Int) -> Int32 {
        let index = relations.countIndex(counter, node)
        return index < 0 ? 0 : counts[index]
    }

    func hasDomain(_ counter: Int, _ node: Int) -> Bool { relations.countIndex(counter, node) >= 0 }

    /// The lowest number of matching pods in any topology domain of this spread constraint. 0 if there are fewer
    /// domains than `minDomains`.
    func minCount(_ spread: InterPodRules.SpreadRule) -> Int32 {
        let counter = relations.counters[spread.counter]
        var domains = 0
        var lowest = Int32.max
        for index in counter.offset..<(counter.offset + counter.domainCount) where eligibleNodes[index] > 0 {
            domains += 1
            lowest = min(lowest, counts[index])
            if lowest == 0 { return 0 }
        }
        return domains < spread.minDomains || domains == 0 ? 0 : lowest
    }
}
