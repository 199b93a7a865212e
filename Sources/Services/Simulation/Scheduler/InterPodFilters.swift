package import ClusterModel

/// The kube-scheduler filters that depend on other pods: `NodePorts`, `InterPodAffinity` and `PodTopologySpread`
/// (`pkg/scheduler/framework/plugins`).
///
/// Only the simulators use them. The planner has its own implementation, so that the simulators test its plans
/// independently.
package struct InterPodFilters {
    /// A pod that has a node and has not finished.
    package typealias ScheduledPod = (pod: Pod, node: Node)

    /// Why a node rejects the pod. The raw values are the scheduler's messages.
    package enum FilterFailure: String, Sendable {
        case ports = "node(s) didn't have free ports for the requested pod ports"
        case antiAffinity = "node(s) didn't match pod anti-affinity rules"
        case affinity = "node(s) didn't match pod affinity rules"
        case spread = "node(s) didn't match pod topology spread constraints"
    }

    /// The names of the nodes on which one of the pod's host ports is in use.
    private var nodesWithPortConflict: Set<String> = []
    /// For each topology key: the topology domains (such as zones) in which anti-affinity forbids the pod.
    private var antiAffinityDomains: [String: Set<String>] = [:]
    /// For each topology key: the topology domains (such as zones) that satisfy the pod's affinity. Nil means any
    /// domain.
    private var affinityDomains: [String: Set<String>?] = [:]
    /// For each spread constraint: the domains in which one more pod would exceed `maxSkew`.
    private var spreadViolatingDomains: [(topologyKey: String, domains: Set<String>)] = []

    /// Prepares the filters for one pod.
    ///
    /// - Parameters:
    ///   - neighbours: the other scheduled pods. Pods may be omitted if no rule, such as anti-affinity, links them to
    ///     this pod.
    ///   - nodes: all nodes, including cordoned ones.
    package init(
        of pod: Pod,
        beside neighbours: [ScheduledPod],
        among nodes: some Sequence<Node>,
        namespaces: [String: Labels]
    ) {
        for (other, node) in neighbours {
            if pod.sharesPort(with: other) { nodesWithPortConflict.insert(node.name) }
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

    /// Finds the topology domains, such as zones, that have a pod matching all affinity terms of `pod`.
    private mutating func findAffinityDomains(_ pod: Pod, to neighbours: [ScheduledPod], _ namespaces: [String: Labels])
    {
        if pod.podAffinity.isEmpty { return }
        func isWanted(_ other: Pod) -> Bool { pod.podAffinity.allSatisfy { $0.selects(other, namespaces: namespaces) } }
        let wanted = neighbours.filter { isWanted($0.pod) }
        for key in pod.podAffinity.map(\.topologyKey) {
            affinityDomains[key] = Set(wanted.compactMap { $0.node.labels[key] })
        }
        // If no other pod matches yet, a pod that matches its own affinity may run on any node. Otherwise the first
        // replica could never start.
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
        let eligible = SchedulingRequirements(of: rule, in: pod)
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

    /// The first filter that rejects the node. Nil if all accept it.
    package func failure(on node: Node) -> FilterFailure? {
        if !nodesWithPortConflict.isEmpty, nodesWithPortConflict.contains(node.name) { return .ports }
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
    /// True if the pod has host ports, pod affinity, anti-affinity or topology spread.
    package var hasInterPodRules: Bool {
        !hostPorts.isEmpty || !podAntiAffinity.isEmpty || !podAffinity.isEmpty || !topologySpread.isEmpty
    }

    /// True if a host port, affinity, anti-affinity or topology spread rule of this pod involves the other pod.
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
