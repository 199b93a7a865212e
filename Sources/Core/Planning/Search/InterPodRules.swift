/// Represents affinity, anti-affinity, topology spread, host ports and shared volumes as counters.
///
/// A counter belongs to one rule, and holds the number of matching pods in each topology domain. A pod fits on a node
/// if three conditions are true in the node's domain. The pod's anti-affinity counters are zero, its affinity counters
/// are above zero, and its spread counters stay within `maxSkew`.
///
/// Pods with equal rules share one `RuleSet`.
struct InterPodRules: Sendable {
    struct TopologyDomainCounter: Sendable {
        var domains: Int
        /// A counter holds the number of matching pods in each topology domain. All counters store their numbers in one
        /// flat array. `offset` is the position of this counter's first number in that array.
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
        /// The indices of the counters that go up by one when this pod is placed. A counter holds the number of pods
        /// that match one inter-pod rule in each topology domain.
        var increments: [Int] = []
        /// The indices of the pod affinity rules that this pod satisfies for other pods. Each index refers to the
        /// rule's counter of matching pods.
        var satisfies: [Int] = []
        /// The rules, such as anti-affinity, that keep this pod away from other pods. Each entry is the index of a
        /// counter of those other pods. The count must be zero in the topology domain of the pod's node.
        var avoids: [Int] = []
        /// The host port conflicts of this pod. Each entry is the index of a counter of pods that use a conflicting
        /// port. The count must be zero on the pod's node.
        var ports: [Int] = []
        /// The pod affinity rules of this pod. Each entry is the index of a counter of matching pods. The count must be
        /// above zero in the topology domain of the pod's node.
        var needs: [Int] = []
        /// True if the pod matches all of its own affinity terms.
        var matchesOwnAffinity = false
        var spreads: [SpreadRule] = []
        /// The `ReadWriteOnce` volumes that the pod shares with other pods. Each entry is the index of a counter of the
        /// volume's pods. All those pods must be on one node.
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

    /// Returns an index into the flat array of pod counts. The entry at that index is this counter's number of matching
    /// pods in the node's topology domain. -1 if the counter ignores the node.
    func countIndex(_ counter: Int, _ node: Int) -> Int {
        let entry = counters[counter]
        let domain = Int(domainOf[entry.domains * nodes + node])
        if domain < 0 { return -1 }
        if entry.eligible >= 0, !isEligible[entry.eligible * nodes + node] { return -1 }
        return entry.offset + domain
    }
}
