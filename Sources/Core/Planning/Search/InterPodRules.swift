/// Affinity, anti-affinity, topology spread, host ports and shared volumes, expressed as pod counts by topology domain.
///
/// Each counter holds the number of matching pods in each domain. A pod fits on a node if three conditions hold in the
/// node's domain. Its anti-affinity counters are zero, its affinity counters are above zero, and its spread counters
/// stay within `maxSkew`.
///
/// Pods with equal rules share one `RuleSet`.
struct InterPodRules: Sendable {
    struct DomainCounter: Sendable {
        var domains: Int
        /// The start of this counter in the flat array of all counts.
        var offset: Int
        /// The number of topology domains. The counter has one count for each domain.
        var width: Int
        /// The index of the node set whose pods this counter counts. -1 means all nodes.
        var eligible: Int
        /// True for the counter of a topology spread constraint. It leaves out pods that stay Pending until their own
        /// node is back.
        var isSpread: Bool
        /// True if the counter leaves out cordoned nodes and the pods on them.
        var ignoresCordonedNodes: Bool
    }

    struct SpreadRule: Hashable, Sendable {
        var counter: Int
        var maxSkew: Int
        var minDomains: Int
        /// True if the constraint's selector matches the pod itself.
        var matchesSelf: Bool
    }

    /// The inter-pod rules that a group of pods share.
    struct RuleSet: Hashable, Sendable {
        /// The counters that a pod with this rule set increments in the topology domain of its node.
        var increments: [Int] = []
        /// The affinity counters that a pod with this rule set increments, because it matches the affinity terms of
        /// other pods.
        var satisfies: [Int] = []
        /// The counters that must be zero in the pod's domain.
        var avoids: [Int] = []
        /// The counters of conflicting host ports, which must be zero on the node.
        var ports: [Int] = []
        /// The affinity counters that must be above zero in the pod's domain.
        var needs: [Int] = []
        /// True if the pod matches all of its own affinity terms.
        var matchesOwnAffinity = false
        var spreads: [SpreadRule] = []
        /// The counters for `ReadWriteOnce` volumes that the pod shares with other pods. All users of such a volume
        /// must be on one node.
        var sharedVolumes: [Int] = []

        /// True if the rules depend on the whole wave, and are checked after all its pods are placed.
        var needsWholeWaveCheck: Bool { !needs.isEmpty || !spreads.isEmpty || !sharedVolumes.isEmpty }
    }

    /// The index of each pod's rule set. 0 means no inter-pod rules.
    let ruleSetOfPod: [Int32]
    let ruleSets: [RuleSet]
    let counters: [DomainCounter]
    /// For each topology key and node: the index of the node's domain. -1 if the node lacks that label.
    private let domainOf: [Int32]
    /// Whether a node belongs to a node set that a topology spread constraint considers. Indexed by set and node.
    private let isEligible: [Bool]
    private let nodes: Int
    /// The length of the flat array of all counts.
    let width: Int
    /// The counters that ignore cordoned nodes.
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

    /// True if no pod has inter-pod rules.
    var isEmpty: Bool { ruleSets.count == 1 }

    /// The index of the node's domain in the flat array of counts. -1 if the counter ignores the node.
    func countIndex(_ counter: Int, _ node: Int) -> Int {
        let entry = counters[counter]
        let domain = Int(domainOf[entry.domains * nodes + node])
        if domain < 0 { return -1 }
        if entry.eligible >= 0, !isEligible[entry.eligible * nodes + node] { return -1 }
        return entry.offset + domain
    }
}
