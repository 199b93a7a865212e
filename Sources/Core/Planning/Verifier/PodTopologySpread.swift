import ClusterModel

/// The topology spreads of the pods, each kind once.
struct PodTopologySpread: Sendable {
    /// What decides which nodes count for a constraint.
    struct NodeInclusionPolicies: Hashable, Sendable {
        var topologyKey: String
        /// The topology keys of all constraints of the pod: a node counts only if it has them all.
        var keys: [String]
        /// Empty where the constraint ignores them.
        var nodeSelector: Labels
        var nodeAffinity: [NodeSelectorTerm]
        /// Nil where the constraint ignores taints.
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
    /// By pod: the rules of its constraints.
    private(set) var ofPod: [[Int]]
    /// By rule: the pods that it counts, none of which is finished or about to end.
    private(set) var selected: [[Int]] = []
    /// By rule.
    private var queries: [Int] = []
    /// By topology key.
    private(set) var domains: [String: TopologyLabelValueIndex] = [:]

    init(_ cluster: Cluster, _ selections: inout PodSelectorQueries) {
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

    /// Takes the answers over, once the selections are filled.
    mutating func fill(from selections: PodSelectorQueries, cluster: Cluster) {
        selected = queries.map { selections.pods[$0].filter { !cluster.pods[$0].terminating } }
    }
}

extension PodTopologySpread {
    /// The nodes that count on a ground, and their domains.
    struct EligibleDomains: Sendable {
        /// By node; nil where the node does not count.
        private(set) var domain: [Int?]
        /// How many domains there are, also those in which no node counts.
        let width: Int
        /// By domain: how many nodes count.
        private(set) var sizes: [Int: Int] = [:]
        /// Whether a cordon takes a node out of the field.
        let excludesCordoned: Bool

        /// A cordoned node has a taint by which taints are honored; pods that tolerate it do not mind.
        init(_ policies: NodeInclusionPolicies, nodes: [Node], domains: [String: TopologyLabelValueIndex]) {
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
