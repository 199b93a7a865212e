/// The current values of the inter-pod rule counters while the search moves pods.
struct InterPodRuleCounts {
    private let relations: InterPodRules
    private(set) var counts: [Int32]
    /// The total of each counter over all domains. Affinity counters also include unscheduled pods.
    private(set) var totals: [Int32]
    /// For each topology domain: the number of its nodes that the counter considers. Indexed like `counts`.
    private var eligibleNodes: [Int32]

    init(_ relations: InterPodRules, _ initial: InitialPodPlacement, nodes: Int) {
        self.relations = relations
        counts = initial.counts
        totals = initial.totals
        eligibleNodes = Array(repeating: 0, count: relations.width)
        let spreads = Set(relations.ruleSets.lazy.flatMap { $0.spreads.map(\.counter) })
        for counter in spreads.sorted() {
            for node in 0..<nodes {
                let index = relations.countIndex(counter, node)
                if index >= 0 { eligibleNodes[index] += 1 }
            }
        }
    }

    func ruleSet(of pod: Int) -> InterPodRules.RuleSet { relations.ruleSets[Int(relations.ruleSetOfPod[pod])] }

    func needsWholeWaveCheck(_ pod: Int) -> Bool {
        relations.ruleSetOfPod[pod] != 0 && relations.ruleSets[Int(relations.ruleSetOfPod[pod])].needsWholeWaveCheck
    }

    func hasNoRules(_ pod: Int) -> Bool { relations.ruleSetOfPod[pod] == 0 }

    /// Adds a pod to a node (`change` is 1) or removes it (-1).
    mutating func countPod(_ pod: Int, on node: Int, by change: Int32) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(relations.ruleSets[Int(relations.ruleSetOfPod[pod])].increments, node, change)
        countForAffinity(pod, on: node, by: change)
    }

    /// Counts a pod that stays Pending until its own node is back. Its host ports and anti-affinity still block other
    /// pods, as if it ran on that node. It is not counted for pod affinity or topology spread.
    mutating func countWaitingPod(_ pod: Int, on node: Int, by change: Int32) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(ruleSet(of: pod).increments.filter { !relations.counters[$0].isSpread }, node, change)
    }

    /// Counts a pod that is evicted last, and so is still on its cordoned node while the other pods are placed. Only
    /// topology spread constraints that include cordoned nodes count the pod.
    mutating func countLastEviction(_ pod: Int, on node: Int) {
        add(
            ruleSet(of: pod).increments.filter {
                relations.counters[$0].isSpread && !relations.countersIgnoringCordons.contains($0)
            },
            node,
            1
        )
    }

    /// Removes a terminating pod that has ended.
    mutating func removeTerminated(_ pod: Int, on node: Int) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(ruleSet(of: pod).increments, node, -1)
        for counter in ruleSet(of: pod).satisfies { totals[counter] -= 1 }
    }

    mutating func countForAffinity(_ pod: Int, on node: Int, by change: Int32) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(relations.ruleSets[Int(relations.ruleSetOfPod[pod])].satisfies, node, change)
    }

    /// Records that a topology domain has at least one pod of this counter at every moment of the wave.
    mutating func keepOne(of counter: Int, at index: Int) {
        totals[counter] += 1
        counts[index] += 1
    }

    private mutating func add(_ counters: [Int], _ node: Int, _ change: Int32) {
        for counter in counters {
            totals[counter] += change
            let index = relations.countIndex(counter, node)
            if index >= 0 { counts[index] += change }
        }
    }

    /// Updates the counters that ignore cordoned nodes, when `node` is cordoned (`change` is -1) or uncordoned (1).
    /// `remaining` lists the pods that stay on the node.
    mutating func countNode(_ node: Int, remaining: [Int], by change: Int32) {
        for counter in relations.countersIgnoringCordons {
            let index = relations.countIndex(counter, node)
            if index < 0 { continue }
            eligibleNodes[index] += change
            for pod in remaining where ruleSet(of: pod).increments.contains(counter) { counts[index] += change }
        }
    }

    func count(_ counter: Int, at node: Int) -> Int32 {
        let index = relations.countIndex(counter, node)
        return index < 0 ? 0 : counts[index]
    }

    func hasDomain(_ counter: Int, _ node: Int) -> Bool { relations.countIndex(counter, node) >= 0 }

    /// Whether both nodes are in the same topology domain, under the topology key of this counter.
    func sharesDomain(_ counter: Int, _ node: Int, _ other: Int) -> Bool {
        hasDomain(counter, node) && relations.countIndex(counter, node) == relations.countIndex(counter, other)
    }

    /// The lowest count of any domain. 0 if there are fewer domains than `minDomains`.
    func minCount(_ spread: InterPodRules.SpreadRule) -> Int32 {
        let counter = relations.counters[spread.counter]
        var domains = 0
        var lowest = Int32.max
        for index in counter.offset..<(counter.offset + counter.width) where eligibleNodes[index] > 0 {
            domains += 1
            lowest = min(lowest, counts[index])
            if lowest == 0 { return 0 }
        }
        return domains < spread.minDomains || domains == 0 ? 0 : lowest
    }
}
