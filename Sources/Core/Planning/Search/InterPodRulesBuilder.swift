import ClusterModel
import PlanModel

/// Builds the `InterPodRules` of a cluster.
struct InterPodRulesBuilder {
    private let cluster: Cluster
    /// For each pod: a number that identifies its pod template. Pods with the same template have the same inter-pod
    /// rules.
    private let templateNumbers: [Int32]
    /// For each pod: the index of its entry in `ruleSets`. -1 if the pod has no entry.
    private var ruleSetIndexOfPod: [Int]
    private var ruleSets: [InterPodRules.RulesForPodGroup] = []
    private var counters: [InterPodRules.TopologyDomainCounter] = []
    private var domains: [TopologyDomains] = []
    private var domainNumbers: [String: Int] = [:]
    private var nodeSets: [[Bool]] = []
    private var setNumbers: [SchedulingRequirements: Int] = [:]
    private var width = 0

    /// The index of the topology in which each node is its own domain. Used for rules such as host ports.
    private static let perNodeTopology = 0

    private init(_ cluster: Cluster) {
        self.cluster = cluster
        templateNumbers = cluster.templateNumbers
        ruleSetIndexOfPod = Array(repeating: -1, count: cluster.pods.count)
        domains = [TopologyDomains(nodes: cluster.nodes.count)]
    }

    static func relations(of cluster: Cluster) -> InterPodRules {
        var builder = InterPodRulesBuilder(cluster)
        var selectors: Set<LabelSelector> = []
        var row = Int32(-1)
        let ruled = cluster.podIndices { pod in
            !pod.podAffinity.isEmpty || !pod.podAntiAffinity.isEmpty || !pod.topologySpread.isEmpty
        }
        for index in ruled where builder.templateNumbers[index] != row && !cluster.pods[index].isFinished {
            row = builder.templateNumbers[index]
            let pod = cluster.pods[index]
            for term in pod.podAffinity { if let selector = term.selector { selectors.insert(selector) } }
            for term in pod.podAntiAffinity { if let selector = term.selector { selectors.insert(selector) } }
            for spread in pod.topologySpread { if let selector = spread.selector { selectors.insert(selector) } }
        }
        let index = PodSelectorIndex(cluster.pods, templateNumbers: builder.templateNumbers, for: Array(selectors))
        builder.addAntiAffinity(index)
        builder.addAffinity(index)
        builder.addSpread(index)
        builder.addPorts()
        builder.addDisks()
        builder.addSharedClaims()
        return builder.finish()
    }

    private func finish() -> InterPodRules {
        var numbers: [InterPodRules.RulesForPodGroup: Int32] = [InterPodRules.RulesForPodGroup(): 0]
        var distinct = [InterPodRules.RulesForPodGroup()]
        var kindOf = Array(repeating: Int32(0), count: cluster.pods.count)
        var last: (slot: Int, number: Int32)?
        for (pod, slot) in ruleSetIndexOfPod.enumerated() where slot >= 0 {
            // Replicas are next to each other in the pod list, and usually have equal rules. So compare with the
            // previous pod first, which is faster than hashing.
            if let last, ruleSets[last.slot] == ruleSets[slot] {
                kindOf[pod] = last.number
                continue
            }
            let rules = ruleSets[slot]
            defer { last = (slot, kindOf[pod]) }
            if let known = numbers[rules] {
                kindOf[pod] = known
            } else {
                numbers[rules] = Int32(distinct.count)
                kindOf[pod] = Int32(distinct.count)
                distinct.append(rules)
            }
        }
        return InterPodRules(
            ruleSetOfPod: kindOf,
            ruleSets: distinct,
            counters: counters,
            domains: domains,
            nodeSets: nodeSets,
            nodes: cluster.nodes.count
        )
    }

    /// Adds a counter of matching pods per topology domain, and returns its index.
    ///
    /// - Parameter eligible: The index of the set of nodes whose pods are counted. -1 means all nodes.
    private mutating func addCounter(over domains: Int, eligible: Int = -1, leavesWithNode: Bool = false) -> Int {
        let count = self.domains[domains].count
        counters.append(
            InterPodRules.TopologyDomainCounter(
                domains: domains,
                offset: width,
                domainCount: count,
                eligibleNodeSet: eligible,
                isSpread: eligible >= 0,
                ignoresCordonedNodes: leavesWithNode
            )
        )
        width += count
        return counters.count - 1
    }

    private mutating func domains(of key: String) -> Int {
        if let known = domainNumbers[key] { return known }
        domains.append(TopologyDomains(key: key, nodes: cluster.nodes))
        domainNumbers[key] = domains.count - 1
        return domains.count - 1
    }

    private mutating func updateRules(_ pod: Int, _ change: (inout InterPodRules.RulesForPodGroup) -> Void) {
        if ruleSetIndexOfPod[pod] < 0 {
            ruleSetIndexOfPod[pod] = ruleSets.count
            ruleSets.append(InterPodRules.RulesForPodGroup())
        }
        change(&ruleSets[ruleSetIndexOfPod[pod]])
    }

    /// Groups the unfinished pods by their affinity or anti-affinity terms. Equal terms share one entry. The entries
    /// are in the order in which the terms first occur.
    private func podsByTerm(_ terms: (Pod) -> [PodAffinityTerm]) -> [(term: PodAffinityTerm, pods: [Int])] {
        var numbers: [PodAffinityTerm: Int] = [:]
        var result: [(term: PodAffinityTerm, pods: [Int])] = []
        var row = Int32(-1)
        var own: [Int] = []
        for index in cluster.podIndices(whereTemplate: { !terms($0).isEmpty }) where !cluster.pods[index].isFinished {
            if templateNumbers[index] != row {
                row = templateNumbers[index]
                own = []
                for term in terms(cluster.pods[index]) {
                    let number = numbers[term] ?? result.count
                    if number == result.count {
                        numbers[term] = number
                        result.append((term, []))
                    }
                    if !own.contains(number) { own.append(number) }
                }
            }
            for number in own { result[number].pods.append(index) }
        }
        return result
    }

    private func selected(by term: PodAffinityTerm, _ index: PodSelectorIndex) -> [Int] {
        guard let selector = term.selector else { return [] }
        return index.pods(matching: selector) { pod in
            term.namespaces.contains(pod.id.namespace)
                || term.selects(namespace: pod.id.namespace, labelled: cluster.namespaces[pod.id.namespace])
        }
    }

    /// Adds the counters of matching pods for required pod anti-affinity. The rule is symmetric. If pod A has
    /// anti-affinity to pod B, then B must avoid A too.
    private mutating func addAntiAffinity(_ index: PodSelectorIndex) {
        for (term, owners) in podsByTerm(\.podAntiAffinity) {
            let selected = selected(by: term, index)
            let domains = domains(of: term.topologyKey)
            let targets = addCounter(over: domains)
            let holders = selected == owners ? targets : addCounter(over: domains)
            for pod in selected {
                updateRules(pod) { rules in
                    rules.incrementedCounters.append(targets)
                    rules.antiAffinityCounters.append(holders)
                }
            }
            if selected == owners { continue }
            for pod in owners {
                updateRules(pod) { rules in
                    rules.incrementedCounters.append(holders)
                    rules.antiAffinityCounters.append(targets)
                }
            }
        }
    }

    private mutating func addAffinity(_ index: PodSelectorIndex) {
        let owners = podsByTerm(\.podAffinity)
        var missesItself: Set<Int> = []
        for (term, pods) in owners {
            let selected = selected(by: term, index)
            let anchors = addCounter(over: domains(of: term.topologyKey))
            for pod in selected { updateRules(pod) { $0.satisfiedAffinityCounters.append(anchors) } }
            for pod in pods { updateRules(pod) { $0.affinityCounters.append(anchors) } }
            missesItself.formUnion(Set(pods).subtracting(selected))
        }
        for pod in Set(owners.flatMap(\.pods)) {
            updateRules(pod) { $0.matchesOwnAffinity = !missesItself.contains(pod) }
        }
    }
}

extension SchedulingRequirements {
    /// Whether a topology spread constraint includes the node. If the constraint honors taints, a cordon is treated as
    /// a taint.
    fileprivate func isEligibleForSpread(_ node: Node) -> Bool {
        !(honorsTaints && node.unschedulable) && areMet(by: node)
    }

    fileprivate var honorsTaints: Bool { tolerations != nil }
}

extension InterPodRulesBuilder {
    private struct SpreadConstraintKey: Hashable {
        var namespace: String
        var spread: TopologySpread
        /// The requirements that a node must meet to be included in the topology spread calculation.
        var nodes: SchedulingRequirements
    }

    private mutating func addSpread(_ index: PodSelectorIndex) {
        var numbers: [SpreadConstraintKey: Int] = [:]
        var constraints: [(constraint: SpreadConstraintKey, pods: [Int])] = []
        var row = Int32(-1)
        var own: [Int] = []
        for index in cluster.podIndices(whereTemplate: { !$0.topologySpread.isEmpty })
        where !cluster.pods[index].isFinished {
            if templateNumbers[index] != row {
                row = templateNumbers[index]
                let pod = cluster.pods[index]
                own = pod.topologySpread.map { spread in
                    let nodes = SchedulingRequirements(of: spread, in: pod)
                    let constraint = SpreadConstraintKey(namespace: pod.id.namespace, spread: spread, nodes: nodes)
                    let number = numbers[constraint] ?? constraints.count
                    if number == constraints.count {
                        numbers[constraint] = number
                        constraints.append((constraint, []))
                    }
                    return number
                }
            }
            for number in own { constraints[number].pods.append(index) }
        }
        for (constraint, pods) in constraints { addSpread(constraint, pods, index) }
    }

    private mutating func addSpread(_ constraint: SpreadConstraintKey, _ pods: [Int], _ index: PodSelectorIndex) {
        let spread = constraint.spread
        let counted =
            spread.selector.map { selector in
                index.pods(matching: selector) { $0.id.namespace == constraint.namespace && !$0.terminating }
            } ?? []
        let counter = addCounter(
            over: domains(of: spread.topologyKey),
            eligible: nodeSet(constraint.nodes),
            leavesWithNode: constraint.nodes.honorsTaints
        )
        for pod in counted { updateRules(pod) { $0.incrementedCounters.append(counter) } }
        let selected = Set(counted)
        for pod in pods {
            let rule = InterPodRules.SpreadRule(
                counter: counter,
                maxSkew: spread.maxSkew,
                minDomains: spread.minDomains ?? 1,
                matchesSelf: selected.contains(pod)
            )
            updateRules(pod) { $0.spreads.append(rule) }
        }
    }

    private mutating func nodeSet(_ nodes: SchedulingRequirements) -> Int {
        if let known = setNumbers[nodes] { return known }
        nodeSets.append(cluster.nodes.map(nodes.isEligibleForSpread))
        setNumbers[nodes] = nodeSets.count - 1
        return nodeSets.count - 1
    }

    /// Adds a counter for each host port in use. The counter holds the number of pods on each node that bind the port.
    private mutating func addPorts() {
        var numbers: [HostPort: Int] = [:]
        let binders = cluster.podIndices { !$0.hostPorts.isEmpty }.filter { !cluster.pods[$0].isFinished }
        for index in binders {
            for port in cluster.pods[index].hostPorts where numbers[port] == nil {
                numbers[port] = addCounter(over: Self.perNodeTopology)
            }
        }
        let ports = numbers.sorted { $0.value < $1.value }
        for index in binders {
            let own = Set(cluster.pods[index].hostPorts)
            let taken = ports.filter { port, _ in own.contains { $0.conflicts(with: port) } }.map(\.value)
            updateRules(index) { rules in
                rules.incrementedCounters += own.compactMap { numbers[$0] }.sorted()
                rules.hostPortCounters += taken
            }
        }
    }

    /// Adds the rule for inline disk volumes: a pod that writes to a disk must be its only user on the node. Each disk
    /// gets two counters: one for all its pods, one for its writers.
    private mutating func addDisks() {
        var users: [String: [Int]] = [:]
        for index in cluster.podIndices(whereTemplate: { !$0.exclusiveDisks.isEmpty })
        where !cluster.pods[index].isFinished {
            for disk in cluster.pods[index].exclusiveDisks { users[disk.name, default: []].append(index) }
        }
        for (name, pods) in users.sorted(by: { $0.key < $1.key }) where pods.count > 1 {
            let (all, writers) = (addCounter(over: Self.perNodeTopology), addCounter(over: Self.perNodeTopology))
            for pod in pods {
                let isWriter = cluster.pods[pod].exclusiveDisks.contains { $0.name == name && !$0.isReadOnly }
                updateRules(pod) { rules in
                    rules.incrementedCounters += isWriter ? [all, writers] : [all]
                    rules.antiAffinityCounters.append(isWriter ? all : writers)
                }
            }
        }
    }

    /// Adds counters that keep pods on one node if they share a single-node volume.
    private mutating func addSharedClaims() {
        var users: [ClaimID: [Int]] = [:]
        for index in cluster.podIndices(whereTemplate: { !$0.claims.isEmpty }) where !cluster.pods[index].isFinished {
            let pod = cluster.pods[index]
            for name in Set(pod.claims) {
                let claim = ClaimID(namespace: pod.id.namespace, name: name)
                if cluster.volumes[claim]?.attachesToOneNode == true { users[claim, default: []].append(index) }
            }
        }
        for (_, all) in users.sorted(by: { $0.key < $1.key }) where all.count > 1 {
            // Find the nodes that use the volume. Terminating pods do not count, because they release it soon. The
            // other pods must wait for the release, whichever node they are on.
            let homes = Set(all.map { cluster.pods[$0] }.filter { !$0.terminating }.compactMap(\.node))
            let pods = all.filter { !cluster.pods[$0].terminating || cluster.pods[$0].node.map(homes.contains) == true }
            if pods.count < 2 { continue }
            let counter = addCounter(over: Self.perNodeTopology)
            for pod in pods {
                updateRules(pod) { rules in
                    rules.incrementedCounters.append(counter)
                    rules.sharedVolumeCounters.append(counter)
                }
            }
        }
    }
}
