/// The tallies of the rules between pods while pods are moved about.
struct InterPodRuleCounts {
    private let relations: InterPodRules
    private(set) var counts: [Int32]
    /// By tally: all that it means, wherever they stand; for pods that others need, those too that stand nowhere.
    private(set) var totals: [Int32]
    /// By place: how many nodes of the domain take part.
    private var eligibleNodes: [Int32]

    init(_ relations: InterPodRules, _ initial: InitialPlacement, nodes: Int) {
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

    /// A pod comes to stand on a node, or leaves it.
    mutating func countPod(_ pod: Int, on node: Int, by change: Int32) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(relations.ruleSets[Int(relations.ruleSetOfPod[pod])].increments, node, change)
        countForAffinity(pod, on: node, by: change)
    }

    /// A pod waits for its own node, which is out: it is in nobody's way anew, and nobody finds it there.
    mutating func countWaitingPod(_ pod: Int, on node: Int, by change: Int32) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(ruleSet(of: pod).increments.filter { !relations.counters[$0].isSpread }, node, change)
    }

    /// A pod that waits has not left its cordoned node yet. Spreads count it there, unless they leave such nodes out.
    mutating func countLastEviction(_ pod: Int, on node: Int) {
        add(
            ruleSet(of: pod).increments.filter {
                relations.counters[$0].isSpread && !relations.countersIgnoringCordons.contains($0)
            },
            node,
            1
        )
    }

    /// A pod on its way out has ended.
    mutating func removeTerminated(_ pod: Int, on node: Int) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(ruleSet(of: pod).increments, node, -1)
        for counter in ruleSet(of: pod).satisfies { totals[counter] -= 1 }
    }

    mutating func countForAffinity(_ pod: Int, on node: Int, by change: Int32) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        add(relations.ruleSets[Int(relations.ruleSetOfPod[pod])].satisfies, node, change)
    }

    /// Notes that one of the pods of a tally is there at any time, whichever it is.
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

    /// Takes a node out of the tallies that do not count nodes which are out, or puts it back.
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

    /// Whether both nodes are in one domain.
    func sharesDomain(_ counter: Int, _ node: Int, _ other: Int) -> Bool {
        hasDomain(counter, node) && relations.countIndex(counter, node) == relations.countIndex(counter, other)
    }

    /// The emptiest domain's count; too few domains count as an empty one.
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
