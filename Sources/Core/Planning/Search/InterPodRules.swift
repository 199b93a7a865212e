/// Rules between pods, as counts of pods by topology domain; pods with equal rules share a kind.
///
/// A tally counts some pods by domain. A pod may stand where all tallies that it forbids are zero, those that it needs are
/// not, and those that it spreads over stay even; while it stands somewhere it adds to the tallies that mean it.
struct InterPodRules: Sendable {
    struct DomainCounter: Sendable {
        var domains: Int
        /// Where its counts begin in the row of all counts.
        var offset: Int
        /// How many counts there are: one for each domain.
        var width: Int
        /// Only nodes of this set count; -1 means all.
        var eligible: Int
        /// Pods are spread by it: who waits for a node stands nowhere, and counts for nothing.
        var isSpread: Bool
        /// A node that is out does not count, whatever stands there.
        var ignoresCordonedNodes: Bool
    }

    struct SpreadRule: Hashable, Sendable {
        var counter: Int
        var maxSkew: Int
        var minDomains: Int
        /// The pod counts itself.
        var matchesSelf: Bool
    }

    /// What pods with the same rules have in common.
    struct RuleSet: Hashable, Sendable {
        /// Tallies that a standing pod adds to.
        var increments: [Int] = []
        /// The same for tallies that others need.
        var satisfies: [Int] = []
        /// Tallies of pods that must not be in the domain.
        var avoids: [Int] = []
        /// Tallies of pods that bind a port of the node which is wanted.
        var ports: [Int] = []
        /// Tallies of pods of which one must be in the domain.
        var needs: [Int] = []
        /// It is selected by all that it needs.
        var matchesOwnAffinity = false
        var spreads: [SpreadRule] = []
        /// Tallies of pods that must all be on one node.
        var sharedVolumes: [Int] = []

        /// Rules that depend on the whole wave, and are judged at its end.
        var needsWholeWaveCheck: Bool { !needs.isEmpty || !spreads.isEmpty || !sharedVolumes.isEmpty }
    }

    /// By pod; 0 is a pod without such rules.
    let ruleSetOfPod: [Int32]
    let ruleSets: [RuleSet]
    let counters: [DomainCounter]
    /// By set of domains and node: the domain, or -1.
    private let domainOf: [Int32]
    /// By set of nodes and node.
    private let isEligible: [Bool]
    private let nodes: Int
    /// How many counts there are in all.
    let width: Int
    /// Tallies from which nodes that are out are taken.
    let countersIgnoringCordons: [Int]

    init(
        ruleSetOfPod: [Int32],
        ruleSets: [RuleSet],
        counters: [DomainCounter],
        domains: [TopologyDomains],
        nodeSets: [[Bool]],
        nodes: Int
    ) {
        self.ruleSetOfPod = ruleSetOfPod
        self.ruleSets = ruleSets
        self.counters = counters
        domainOf = domains.flatMap(\.ofNode)
        isEligible = nodeSets.flatMap { $0 }
        self.nodes = nodes
        width = counters.last.map { $0.offset + $0.width } ?? 0
        countersIgnoringCordons = counters.indices.filter { counters[$0].ignoresCordonedNodes }
    }

    /// No pod has rules about others.
    var isEmpty: Bool { ruleSets.count == 1 }

    /// The place of a node's count in the row of all counts; -1 where the node does not take part.
    func countIndex(_ counter: Int, _ node: Int) -> Int {
        let entry = counters[counter]
        let domain = Int(domainOf[entry.domains * nodes + node])
        if domain < 0 { return -1 }
        if entry.eligible >= 0, !isEligible[entry.eligible * nodes + node] { return -1 }
        return entry.offset + domain
    }
}
