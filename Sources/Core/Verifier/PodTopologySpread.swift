import ClusterModel
import PlanModel

/// The distinct topology spread constraints of a cluster's pods.
struct PodTopologySpread: Sendable {
    /// The settings that decide which nodes a topology spread constraint includes when it computes the skew.
    struct NodeInclusionPolicies: Hashable, Sendable {
        var topologyKey: String
        /// The topology keys of all the pod's spread constraints. A node counts for the skew only if it has all these
        /// labels.
        var allTopologyKeys: [String]
        /// The pod's node selector. Empty if the constraint ignores the node selector and the node affinity.
        var nodeSelector: Labels
        var nodeAffinity: [NodeSelectorTerm]
        /// The pod's tolerations. Nil if the constraint ignores taints.
        var tolerations: [Toleration]?

        init(_ spread: TopologySpread, of pod: Pod) {
            topologyKey = spread.topologyKey
            allTopologyKeys = pod.topologySpread.map(\.topologyKey)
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
    private(set) var constraintsOfPod: [[Int]]
    /// For each topology spread constraint: the pods that it counts. Finished and terminating pods are left out.
    private(set) var selected: [[Int]] = []
    /// For each topology spread constraint: the index of its pod selector in `PodSelectorEvaluator`.
    private var selectorIndices: [Int] = []
    private(set) var domains: [String: TopologyDomainIndex] = [:]

    init(_ cluster: Cluster, _ selections: inout PodSelectorEvaluator) {
        constraintsOfPod = Array(repeating: [], count: cluster.pods.count)
        var policyNumbers: [NodeInclusionPolicies: Int] = [:]
        var ruleNumbers: [Rule: Int] = [:]
        let rows = cluster.templateNumbers
        var last: Int?
        for index in cluster.podIndices(whereTemplate: { !$0.topologySpread.isEmpty }) {
            let pod = cluster.pods[index]
            if pod.isFinished { continue }
            defer { last = index }
            if let last, rows[last] == rows[index] {
                constraintsOfPod[index] = constraintsOfPod[last]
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
                    selectorIndices.append(selections.register(term))
                }
                constraintsOfPod[index].append(number)
            }
        }
    }

    /// Stores which pods each topology spread constraint selects. Call this method only after `selections` has
    /// evaluated its pod selectors.
    mutating func fill(from selections: PodSelectorEvaluator, cluster: Cluster) {
        selected = selectorIndices.map { selections.pods[$0].filter { !cluster.pods[$0].terminating } }
    }
}

extension PodTopologySpread {
    /// The nodes that a topology spread constraint includes under its node inclusion policies, and the domains of those
    /// nodes.
    struct EligibleDomains: Sendable {
        /// The topology domain of each node. Nil if the spread constraint does not include the node.
        private(set) var domain: [Int?]
        /// Includes topology domains in which the spread constraint excludes every node.
        let domainCount: Int
        /// For each topology domain: the number of its nodes that the spread constraint includes.
        private(set) var nodeCountByDomain: [Int: Int] = [:]
        /// True if the topology spread constraint leaves out cordoned nodes.
        let excludesCordoned: Bool

        /// Finds the nodes that a topology spread constraint includes, and their topology domains. With
        /// `nodeTaintsPolicy: Honor`, a cordoned node is included only if the pod tolerates the cordon taint.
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
            domainCount = domains[policies.topologyKey]?.values.count ?? 0
            let others = Set(policies.allTopologyKeys).subtracting([policies.topologyKey]).compactMap { domains[$0] }
            for index in nodes.indices {
                func counts(_ node: Node) -> Bool {
                    if mindsCordon && node.unschedulable { return false }
                    return pod.matchesNode(node, honoringTaints: policies.tolerations != nil)
                }
                if others.contains(where: { $0.ofNode[index] == nil }) || !counts(nodes[index]) { domain[index] = nil }
                if let number = domain[index] { nodeCountByDomain[number, default: 0] += 1 }
            }
        }
    }
}
