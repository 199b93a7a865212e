/// The tallies of the rules between pods while pods are moved about.
struct InterPodRuleCounts {
    private let relations: InterPodRules
    private(set) var counts: [Int32]
    /// By tally: all that it means, wherever they stand; for pods that others need, those too that stand nowhere.
    private(set) var totals: [Int32]
    /// By place: how many nodes of the domain take part.
    private var present: [Int32]

    init(_ relations: InterPodRules, _ standing: InitialPlacement, nodes: Int) {
        self.relations = relations
        counts = standing.counts
        totals = standing.totals
        present = Array(repeating: 0, count: relations.width)
        let spreads = Set(relations.kinds.lazy.flatMap { $0.spreads.map(\.tally) })
        for tally in spreads.sorted() {
            for node in 0..<nodes {
                let place = relations.place(tally, node)
                if place >= 0 { present[place] += 1 }
            }
        }
    }

    func kind(of pod: Int) -> InterPodRules.RuleSet { relations.kinds[Int(relations.kindOf[pod])] }

    func isJudgedLate(_ pod: Int) -> Bool {
        relations.kindOf[pod] != 0 && relations.kinds[Int(relations.kindOf[pod])].isJudgedLate
    }

    func isOrdinary(_ pod: Int) -> Bool { relations.kindOf[pod] == 0 }

    /// A pod comes to stand on a node, or leaves it.
    mutating func stand(_ pod: Int, on node: Int, by change: Int32) {
        if relations.kindOf[pod] == 0 { return }
        add(relations.kinds[Int(relations.kindOf[pod])].adds, node, change)
        anchor(pod, on: node, by: change)
    }

    /// A pod waits for its own node, which is out: it is in nobody's way anew, and nobody finds it there.
    mutating func wait(_ pod: Int, on node: Int, by change: Int32) {
        if relations.kindOf[pod] == 0 { return }
        add(kind(of: pod).adds.filter { !relations.tallies[$0].isSpread }, node, change)
    }

    /// A pod that waits has not left its cordoned node yet. Spreads count it there, unless they leave such nodes out.
    mutating func leaveLast(_ pod: Int, on node: Int) {
        add(kind(of: pod).adds.filter { relations.tallies[$0].isSpread && !relations.leaving.contains($0) }, node, 1)
    }

    /// A pod on its way out has ended.
    mutating func end(_ pod: Int, on node: Int) {
        if relations.kindOf[pod] == 0 { return }
        add(kind(of: pod).adds, node, -1)
        for tally in kind(of: pod).anchors { totals[tally] -= 1 }
    }

    mutating func anchor(_ pod: Int, on node: Int, by change: Int32) {
        if relations.kindOf[pod] == 0 { return }
        add(relations.kinds[Int(relations.kindOf[pod])].anchors, node, change)
    }

    /// Notes that one of the pods of a tally is there at any time, whichever it is.
    mutating func keepOne(of tally: Int, at place: Int) {
        totals[tally] += 1
        counts[place] += 1
    }

    private mutating func add(_ tallies: [Int], _ node: Int, _ change: Int32) {
        for tally in tallies {
            totals[tally] += change
            let place = relations.place(tally, node)
            if place >= 0 { counts[place] += change }
        }
    }

    /// Takes a node out of the tallies that do not count nodes which are out, or puts it back.
    mutating func hide(_ node: Int, remaining: [Int], by change: Int32) {
        for tally in relations.leaving {
            let place = relations.place(tally, node)
            if place < 0 { continue }
            present[place] += change
            for pod in remaining where kind(of: pod).adds.contains(tally) { counts[place] += change }
        }
    }

    func count(_ tally: Int, at node: Int) -> Int32 {
        let place = relations.place(tally, node)
        return place < 0 ? 0 : counts[place]
    }

    func has(_ tally: Int, _ node: Int) -> Bool { relations.place(tally, node) >= 0 }

    /// Whether both nodes are in one domain.
    func joins(_ tally: Int, _ node: Int, _ other: Int) -> Bool {
        has(tally, node) && relations.place(tally, node) == relations.place(tally, other)
    }

    /// The emptiest domain's count; too few domains count as an empty one.
    func least(_ spread: InterPodRules.SpreadRule) -> Int32 {
        let tally = relations.tallies[spread.tally]
        var domains = 0
        var least = Int32.max
        for place in tally.offset..<(tally.offset + tally.width) where present[place] > 0 {
            domains += 1
            least = min(least, counts[place])
            if least == 0 { return 0 }
        }
        return domains < spread.minDomains || domains == 0 ? 0 : least
    }
}
