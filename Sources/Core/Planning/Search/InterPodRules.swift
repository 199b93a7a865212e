import PlanModel

/// Represents affinity, anti-affinity, topology spread, host ports and shared volumes as counters.
///
/// A counter holds the number of pods that match one rule, for each topology domain. For example, anti-affinity allows
/// a zone only if the count for that zone is zero.
final class InterPodRules: Sendable {
    struct TopologyDomainCounter: Sendable {
        var domains: Int
        /// Where this counter's values start in the array that all counters share.
        var offset: Int
        /// The number of topology domains, such as zones.
        var domainCount: Int
        /// The index of the set of nodes whose pods are counted. -1 means all nodes.
        var eligibleNodeSet: Int
        /// True if the counter belongs to a topology spread constraint. Such a counter leaves out Pending pods.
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
    struct RulesForPodGroup: Hashable, Sendable {
        /// The pod counters that go up by one when this pod is placed.
        var incrementedCounters: [Int] = []
        /// The counters of the affinity rules that match this pod.
        var satisfiedAffinityCounters: [Int] = []
        /// The counters for anti-affinity. The pod may run in a topology domain only if all of them are zero there.
        var antiAffinityCounters: [Int] = []
        /// Each of these counters counts pods that use the same host port as this pod. All must be zero on the pod's
        /// node.
        var hostPortCounters: [Int] = []
        /// One counter for each required pod affinity. Each must count at least one matching pod in this pod's topology
        /// domain.
        var affinityCounters: [Int] = []
        /// True if the pod matches all of its own affinity terms.
        var matchesOwnAffinity = false
        var spreads: [SpreadRule] = []
        /// The counters of pods that share a `ReadWriteOnce` volume with this pod. These pods must all be on one node.
        var sharedVolumeCounters: [Int] = []
    }

    /// A finished `RulesForPodGroup`. It is a class, because a copy of the struct would retain each of its arrays.
    final class RuleSet: Sendable {
        let incrementedCounters: [Int]
        let satisfiedAffinityCounters: [Int]
        let antiAffinityCounters: [Int]
        let hostPortCounters: [Int]
        let affinityCounters: [Int]
        let matchesOwnAffinity: Bool
        let spreads: [SpreadRule]
        let sharedVolumeCounters: [Int]
        /// True if the pod has pod affinity, topology spread or a shared volume. These rules depend on where the other
        /// pods of the wave go, so they are checked after all pods are placed.
        let needsWholeWaveCheck: Bool

        init(_ rules: RulesForPodGroup) {
            incrementedCounters = rules.incrementedCounters
            satisfiedAffinityCounters = rules.satisfiedAffinityCounters
            antiAffinityCounters = rules.antiAffinityCounters
            hostPortCounters = rules.hostPortCounters
            affinityCounters = rules.affinityCounters
            matchesOwnAffinity = rules.matchesOwnAffinity
            spreads = rules.spreads
            sharedVolumeCounters = rules.sharedVolumeCounters
            needsWholeWaveCheck =
                !rules.affinityCounters.isEmpty || !rules.spreads.isEmpty || !rules.sharedVolumeCounters.isEmpty
        }
    }

    /// Where the counts of one counter are.
    struct CounterLayout: Sendable {
        /// Where the counter's row starts in `domainOfNode`.
        var row: Int
        /// Where the counter's values start in the array that all counters share.
        var offset: Int
    }

    /// The index of each pod's rule set. 0 means no inter-pod rules.
    let ruleSetOfPod: [Int32]
    let ruleSets: [RuleSet]
    let counters: [TopologyDomainCounter]
    /// Indexed by counter.
    let layouts: [CounterLayout]
    /// Rows with the index of each node's domain. Counters with the same topology key and node set share a row. The
    /// index is -1 if the node lacks the label, or is not in the set.
    let domainOfNode: [Int32]
    /// The length of the flat array that holds the pod counts of all inter-pod rules in all topology domains.
    let countArrayLength: Int
    /// Some topology spread counters ignore cordoned nodes and their pods. These are their indices.
    let countersIgnoringCordons: [Int]
    let hasAffinity: Bool
    let hasSharedVolumes: Bool

    init(
        ruleSetOfPod: [Int32],
        ruleSets: [RulesForPodGroup],
        counters: [TopologyDomainCounter],
        domains: [TopologyDomains],
        nodeSets: [[Bool]],
        nodes: Int
    ) {
        self.ruleSetOfPod = ruleSetOfPod
        self.ruleSets = ruleSets.map { RuleSet($0) }
        self.counters = counters
        var rows: [[Int]: Int] = [:]
        var domainOfNode: [Int32] = []
        layouts = counters.map { counter in
            let key = [counter.domains, counter.eligibleNodeSet]
            if let row = rows[key] { return CounterLayout(row: row, offset: counter.offset) }
            let row = domainOfNode.count
            rows[key] = row
            domainOfNode += (0..<nodes).map { node in
                let isCounted = counter.eligibleNodeSet < 0 || nodeSets[counter.eligibleNodeSet][node]
                return isCounted ? domains[counter.domains].ofNode[node] : -1
            }
            return CounterLayout(row: row, offset: counter.offset)
        }
        self.domainOfNode = domainOfNode
        hasAffinity = ruleSets.contains { !$0.affinityCounters.isEmpty }
        hasSharedVolumes = ruleSets.contains { !$0.sharedVolumeCounters.isEmpty }
        countArrayLength = counters.last.map { $0.offset + $0.domainCount } ?? 0
        countersIgnoringCordons = counters.indices.filter { counters[$0].ignoresCordonedNodes }
    }

    /// True if no pod has inter-pod rules.
    var isEmpty: Bool { ruleSets.count == 1 }

    /// Returns the array index of the counter's pod count for this node's topology domain. Returns -1 if the counter
    /// ignores the node.
    @inline(__always)
    func countIndex(_ counter: Int, _ node: Int) -> Int {
        let layout = layouts[counter]
        let domain = Int(domainOfNode[layout.row &+ node])
        return domain < 0 ? -1 : layout.offset &+ domain
    }
}
