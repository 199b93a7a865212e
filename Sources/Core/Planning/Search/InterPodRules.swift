/// Affinity, anti-affinity, topology spread, host ports and shared volumes, expressed as pod counts by topology domain.
///
/// Each counter holds the number of matching pods in each domain. A pod fits on a node if three conditions hold in the
/// node's domain. Its anti-affinity counters are zero, its affinity counters are above zero, and its spread counters
/// stay within `maxSkew`.
///
/// Pods with equal rules share one `RuleSet`.
struct InterPodRules: Sendable {
    struct TopologyDomainCounter: Sendable {
        var domains: Int
        /// This counter has one pod count for each topology domain. `offset` is the position of its first count in the
        /// flat array that all counters share.
        var offset: Int
        /// The number of topology domains, such as zones. For each domain, this counter stores one count of matching
        /// pods.
        var width: Int
        /// Identifies the set of nodes on which this counter counts pods. A topology spread constraint may include only
        /// some nodes. -1 means all nodes.
        var eligible: Int
        /// True if this counter counts pods for a topology spread constraint. Such a counter leaves out pods that stay
        /// Pending until their own node is back.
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
        /// The counters that count a pod with this rule set. A counter holds the number of pods that match one
        /// inter-pod rule in each topology domain.
        var increments: [Int] = []
        /// The indices of the pod affinity counters that count this pod. The pod matches the affinity terms behind
        /// these counters, and so satisfies the affinity of other pods.
        var satisfies: [Int] = []
        /// The indices of the counters for pods that this pod must avoid, for example because of anti-affinity. Each
        /// must be zero in the topology domain of the pod's node.
        var avoids: [Int] = []
        /// The indices of the counters for pods whose host ports conflict with this pod's. Each must be zero on the
        /// pod's node.
        var ports: [Int] = []
        /// The indices of the counters for pods that this pod needs because of its pod affinity. Each must be above
        /// zero in the topology domain of the pod's node.
        var needs: [Int] = []
        /// True if the pod matches all of its own affinity terms.
        var matchesOwnAffinity = false
        var spreads: [SpreadRule] = []
        /// The indices of the counters for `ReadWriteOnce` volumes that the pod shares with other pods. All pods that
        /// use such a volume must be on one node.
        var sharedVolumes: [Int] = []

        /// True if the pod has pod affinity, topology spread or a shared volume. These rules depend on where the other
        /// pods of the wave go, so they are checked after all pods are placed.
        var needsWholeWaveCheck: Bool { !needs.isEmpty || !spreads.isEmpty || !sharedVolumes.isEmpty }
    }

    /// The index of each pod's rule set. 0 means no inter-pod rules.
    let ruleSetOfPod: [Int32]
    let ruleSets: [RuleSet]
    let counters: [TopologyDomainCounter]
    /// For each topology key and node: the index of the node's domain. -1 if the node lacks that label.
    private let domainOf: [Int32]
    /// Whether a topology spread constraint includes a node. Constraints that include the same nodes share one node
    /// set. Indexed by node set and node.
    private let isEligible: [Bool]
    private let nodes: Int
    /// The length of the flat array that holds the pod counts of all inter-pod rules in all topology domains.
    let width: Int
    /// The indices of the topology spread counters that leave out cordoned nodes and the pods on them.
    let countersIgnoringCordons: [Int]

    init(
        ruleSetOfPod: [Int32],
        ruleSets: [RuleSet],
        counters: [TopologyDomainCounter],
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

    /// The position, in the flat array of pod counts, of this counter's value for the node's topology domain. -1 if the
    /// counter ignores the node.
    func countIndex(_ counter: Int, _ node: Int) -> Int {
        let entry = counters[counter]
        let domain = Int(domainOf[entry.domains * nodes + node])
        if domain < 0 { return -1 }
        if entry.eligible >= 0, !isEligible[entry.eligible * nodes + node] { return -1 }
        return entry.offset + domain
    }
}
