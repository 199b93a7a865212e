import ClusterModel

/// The distinct topology spread constraints of a cluster's pods.
struct PodTopologySpread: Sendable {
    /// The settings that decide which nodes count for a constraint.
    struct NodeInclusionPolicies: Hashable, Sendable {
        var topologyKey: String
        /// The topology keys of all constraints of the pod: a node counts only if it has them all.
        var keys: [String]
        /// The pod's node selector. Empty if the constraint ignores the node selector and the node affinity.
        var nodeSelector: Labels
        var nodeAffinity: [NodeSelectorTerm]
        /// The pod's tolerations. Nil if the constraint ignores taints.
        var tolerations: [Toleration]?

        init(_ spread: TopologySpread, of pod: Pod) {
            topologyKey = spread.topologyKey
            keys = pod.topologySpread.map(\.topologyKey)
            let honorsAffinity = spread.nodeAffinityPolicy == .honor
            nodeSelector = honorsAffinity ? pod.nodeSelector : [:]
            nodeAffinity = honorsAffinity ? pod.nodeAffinity : []
            tolerations = spread.nodeTaintsPolicy == .honor ? pod.tolerations : nil
        }
    }

    struct Rule: Hashable, Sendable {
        var spread: TopologySpread
        var namespace: String
        var inclusion: Int
    }

    private(set) var inclusionPolicies: [NodeInclusionPolicies] = []
    private(set) var rules: [Rule] = []
    /// For each pod: the indices of its topology spread constraints.
    private(set) var ofPod: [[Int]]
    /// For each topology spread constraint: the pods that it counts. Finished and terminating pods are left out.
    private(set) var selected: [[Int]] = []
    /// For each topology spread constraint: the index of its pod selector in `PodSelectorQueries`.
    private var queries: [Int] = []
    private(set) var domains: [String: TopologyDomainIndex] = [:]

    init(_ cluster: Cluster, _ selections: inout PodSelectorEvaluator) {
        ofPod = Array(repeating: [], count: cluster.pods.count)
        var policyNumbers: [NodeInclusionPolicies: Int] = [:]
        var ruleNumbers: [Rule: Int] = [:]
        let rows = cluster.templateNumbers
        var last: Int?
        for index in cluster.podIndices(whereTemplate: { !$0.topologySpread.isEmpty }) {
            let pod = cluster.pods[index]
            if pod.isFinished { continue }
            defer { last = index }
            if let last, rows[last] == rows[index] {
                ofPod[index] = ofPod[last]
                continue
            }
            for spread in pod.topologySpread {
                let policies = NodeInclusionPolicies(spread, of: pod)
                let policyIndex = policyNumbers[policies] ?? inclusionPolicies.count
                if policyIndex == inclusionPolicies.count {
                    policyNumbers[policies] = policyIndex
                    inclusionPolicies.append(policies)
                    domains[policies.topologyKey] = selections.domains(policies.topologyKey, of: cluster.nodes)
                }
                let rule = Rule(spread: spread, namespace: pod.id.namespace, inclusion: policyIndex)
                let number = ruleNumbers[rule] ?? rules.count
                if number == rules.count {
                    ruleNumbers[rule] = number
                    rules.append(rule)
                    let term = PodAffinityTerm(selector: spread.selector, namespaces: [rule.namespace], topologyKey: "")
                    queries.append(selections.register(term))
                }
                ofPod[index].append(number)
            }
        }
    }

    /// Reads the selected pods. Call it after `selections` is filled.
    mutating func fill(from selections: PodSelectorEvaluator, cluster: Cluster) {
        selected = queries.map { selections.pods[$0].filter { !cluster.pods[$0].terminating } }
    }
}

extension PodTopologySpread {
    /// The nodes that a topology spread constraint includes under its node inclusion policies, and the domains of those
    /// nodes.
    struct EligibleDomains: Sendable {
        /// The topology domain of each node. Nil if the spread constraint does not include the node.
        private(set) var domain: [Int?]
        /// The number of domains, including those without an eligible node.
        let width: Int
        /// The number of eligible nodes in each domain.
        private(set) var sizes: [Int: Int] = [:]
        /// True if the topology spread constraint leaves out cordoned nodes.
        let excludesCordoned: Bool

        /// If the constraint has `nodeTaintsPolicy: Honor`, it includes a cordoned node only if the pod tolerates the
        /// cordon taint.
        init(_ policies: NodeInclusionPolicies, nodes: [Node], domains: [String: TopologyDomainIndex]) {
            let cordon = Taint(key: Taint.unschedulableKey, effect: .noSchedule)
            let mindsCordon = policies.tolerations.map { !$0.contains { $0.tolerates(cordon) } } ?? false
            self.excludesCordoned = mindsCordon
            let pod = Pod(
                id: PodID(namespace: "", name: ""),
                nodeSelector: policies.nodeSelector,
                nodeAffinity: policies.nodeAffinity,
                tolerations: policies.tolerations ?? []
            )
            domain = domains[policies.topologyKey]?.ofNode ?? []
            width = domains[policies.topologyKey]?.values.count ?? 0
            let others = Set(policies.keys).subtracting([policies.topologyKey]).compactMap { domains[$0] }
            for index in nodes.indices {
                func counts(_ node: Node) -> Bool {
                    if mindsCordon && node.unschedulable { return false }
                    return pod.matchesNode(node, honoringTaints: policies.tolerations != nil)
                }
                if others.contains(where: { $0.ofNode[index] == nil }) || !counts(nodes[index]) { domain[index] = nil }
                if let number = domain[index] { sizes[number, default: 0] += 1 }
            }
        }
    }
}
