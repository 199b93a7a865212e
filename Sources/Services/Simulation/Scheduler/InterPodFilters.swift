package import ClusterModel

/// The default scheduler's filters that depend on where other pods stand, for one pod at one moment: `NodePorts`,
/// `InterPodAffinity` and `PodTopologySpread` (kubernetes, `pkg/scheduler/framework/plugins`).
///
/// Both simulators place pods by these and by `NodeRequirements`. The planner does not know them: they judge its plans.
package struct InterPodFilters {
    /// A pod that has a node and has not finished.
    package typealias ScheduledPod = (pod: Pod, node: Node)

    /// Why a node cannot take the pod, in the scheduler's words.
    package enum FilterFailure: String, Sendable {
        case ports = "node(s) didn't have free ports for the requested pod ports"
        case antiAffinity = "node(s) didn't match pod anti-affinity rules"
        case affinity = "node(s) didn't match pod affinity rules"
        case spread = "node(s) didn't match pod topology spread constraints"
    }

    /// The names of nodes on which a port is taken that the pod needs.
    private var portsTaken: Set<String> = []
    /// By topology key: the domains that the pod must keep out of.
    private var antiAffinityDomains: [String: Set<String>] = [:]
    /// By topology key: the domains that the pod must be in; nil where any will do.
    private var affinityDomains: [String: Set<String>?] = [:]
    /// For each constraint: the domains that one more pod would put too far ahead.
    private var spreadViolatingDomains: [(topologyKey: String, domains: Set<String>)] = []

    /// - Parameters:
    ///   - neighbours: all others, or at least those of which `Pod.minds(_:namespaces:)` holds in one direction.
    ///   - nodes: all of the cluster, cordoned ones too.
    ///   - namespaces: the labels of the namespaces, by name.
    package init(
        of pod: Pod,
        beside neighbours: [ScheduledPod],
        among nodes: some Sequence<Node>,
        namespaces: [String: Labels]
    ) {
        for (other, node) in neighbours {
            if pod.sharesPort(with: other) { portsTaken.insert(node.name) }
            let terms =
                pod.podAntiAffinity.filter { $0.selects(other, namespaces: namespaces) }
                + other.podAntiAffinity.filter { $0.selects(pod, namespaces: namespaces) }
            for term in terms {
                if let domain = node.labels[term.topologyKey] {
                    antiAffinityDomains[term.topologyKey, default: []].insert(domain)
                }
            }
        }
        findAffinityDomains(pod, to: neighbours, namespaces)
        spreadViolatingDomains = pod.topologySpread.map {
            ($0.topologyKey, Self.fullDomains(under: $0, of: pod, neighbours, nodes))
        }
    }

    /// Only a pod that meets all terms attracts.
    private mutating func findAffinityDomains(_ pod: Pod, to neighbours: [ScheduledPod], _ namespaces: [String: Labels])
    {
        if pod.podAffinity.isEmpty { return }
        func isWanted(_ other: Pod) -> Bool { pod.podAffinity.allSatisfy { $0.selects(other, namespaces: namespaces) } }
        let wanted = neighbours.filter { isWanted($0.pod) }
        for key in pod.podAffinity.map(\.topologyKey) {
            affinityDomains[key] = Set(wanted.compactMap { $0.node.labels[key] })
        }
        // The first pod of a group that wants its own kind may start anywhere.
        if affinityDomains.values.allSatisfy({ $0 == [] }), isWanted(pod) {
            affinityDomains = affinityDomains.mapValues { _ in nil }
        }
    }

    private static func fullDomains(
        under rule: TopologySpread,
        of pod: Pod,
        _ neighbours: [ScheduledPod],
        _ nodes: some Sequence<Node>
    ) -> Set<String> {
        let eligible = PodNodeRequirements(of: rule, in: pod)
        var counts: [String: Int] = [:]
        for node in nodes where eligible.areMet(by: node) { counts[node.labels[rule.topologyKey] ?? ""] = 0 }
        for (other, node) in neighbours
        where !other.terminating && rule.counts(other, for: pod) && eligible.areMet(by: node) {
            counts[node.labels[rule.topologyKey] ?? "", default: 0] += 1
        }
        let minCount = counts.count < rule.minDomains ?? 1 ? 0 : counts.values.min() ?? 0
        let own = rule.counts(pod, for: pod) ? 1 : 0
        return Set(counts.filter { $0.value + own - minCount > rule.maxSkew }.keys)
    }

    /// Nil where the other pods leave the node open to this one.
    package func failure(on node: Node) -> FilterFailure? {
        if !portsTaken.isEmpty, portsTaken.contains(node.name) { return .ports }
        for (key, domains) in antiAffinityDomains where node.labels[key].map(domains.contains) == true {
            return .antiAffinity
        }
        for (key, domains) in affinityDomains {
            guard let domain = node.labels[key], domains?.contains(domain) ?? true else { return .affinity }
        }
        for (key, domains) in spreadViolatingDomains where node.labels[key].map(domains.contains) ?? true {
            return .spread
        }
        return nil
    }
}

extension Pod {
    /// Whether it has a rule about other pods.
    package var hasInterPodRules: Bool {
        !hostPorts.isEmpty || !podAntiAffinity.isEmpty || !podAffinity.isEmpty || !topologySpread.isEmpty
    }

    /// Whether one of its own rules is about the other pod.
    package func hasRule(about other: Pod, namespaces: [String: Labels]) -> Bool {
        sharesPort(with: other) || topologySpread.contains { $0.counts(other, for: self) }
            || podAntiAffinity.contains { $0.selects(other, namespaces: namespaces) }
            || podAffinity.contains { $0.selects(other, namespaces: namespaces) }
    }

    fileprivate func sharesPort(with other: Pod) -> Bool {
        hostPorts.contains { port in other.hostPorts.contains { port.conflicts(with: $0) } }
    }
}

extension TopologySpread {
    fileprivate func counts(_ other: Pod, for pod: Pod) -> Bool {
        other.id.namespace == pod.id.namespace && selector?.matches(other.labels) == true
    }
}
