import ClusterModel

/// Reads the rules between pods out of a cluster.
struct InterPodRulesBuilder {
    private let cluster: Cluster
    /// By pod: pods of one row have the same rules.
    private let rows: [Int32]
    /// By pod: the place of its kind in `kinds`, or -1.
    private var slots: [Int]
    private var kinds: [InterPodRules.RuleSet] = []
    private var tallies: [InterPodRules.DomainCounter] = []
    private var domains: [TopologyDomains] = []
    private var domainNumbers: [String: Int] = [:]
    private var nodeSets: [[Bool]] = []
    private var setNumbers: [PodNodeRequirements: Int] = [:]
    private var width = 0

    /// The number of the domains in which every node stands alone.
    private static let byNode = 0

    private init(_ cluster: Cluster) {
        self.cluster = cluster
        rows = cluster.rowNumbers
        slots = Array(repeating: -1, count: cluster.pods.count)
        domains = [TopologyDomains(nodes: cluster.nodes.count)]
    }

    static func relations(of cluster: Cluster) -> InterPodRules {
        var builder = InterPodRulesBuilder(cluster)
        var selectors: Set<LabelSelector> = []
        var row = Int32(-1)
        let ruled = cluster.places { pod in
            !pod.podAffinity.isEmpty || !pod.podAntiAffinity.isEmpty || !pod.topologySpread.isEmpty
        }
        for index in ruled where builder.rows[index] != row && !cluster.pods[index].isFinished {
            row = builder.rows[index]
            let pod = cluster.pods[index]
            for term in pod.podAffinity { if let selector = term.selector { selectors.insert(selector) } }
            for term in pod.podAntiAffinity { if let selector = term.selector { selectors.insert(selector) } }
            for spread in pod.topologySpread { if let selector = spread.selector { selectors.insert(selector) } }
        }
        let index = PodSelectorIndex(cluster.pods, rows: builder.rows, for: Array(selectors))
        builder.addAntiAffinity(index)
        builder.addAffinity(index)
        builder.addSpread(index)
        builder.addPorts()
        builder.addDisks()
        builder.addSharedClaims()
        return builder.finish()
    }

    private func finish() -> InterPodRules {
        var numbers: [InterPodRules.RuleSet: Int32] = [InterPodRules.RuleSet(): 0]
        var distinct = [InterPodRules.RuleSet()]
        var kindOf = Array(repeating: Int32(0), count: cluster.pods.count)
        var last: (slot: Int, number: Int32)?
        for (pod, slot) in slots.enumerated() where slot >= 0 {
            // Replicas stand side by side, and comparing is quicker than hashing.
            if let last, kinds[last.slot] == kinds[slot] {
                kindOf[pod] = last.number
                continue
            }
            let kind = kinds[slot]
            defer { last = (slot, kindOf[pod]) }
            if let known = numbers[kind] {
                kindOf[pod] = known
            } else {
                numbers[kind] = Int32(distinct.count)
                kindOf[pod] = Int32(distinct.count)
                distinct.append(kind)
            }
        }
        return InterPodRules(
            kindOf: kindOf,
            kinds: distinct,
            tallies: tallies,
            domains: domains,
            nodeSets: nodeSets,
            nodes: cluster.nodes.count
        )
    }

    /// - Parameter eligible: the set of nodes that a spread counts; others count all.
    private mutating func tally(over domains: Int, eligible: Int = -1, leavesWithNode: Bool = false) -> Int {
        let count = self.domains[domains].count
        tallies.append(
            InterPodRules.DomainCounter(
                domains: domains,
                offset: width,
                width: count,
                eligible: eligible,
                isSpread: eligible >= 0,
                leavesWithNode: leavesWithNode
            )
        )
        width += count
        return tallies.count - 1
    }

    private mutating func domains(of key: String) -> Int {
        if let known = domainNumbers[key] { return known }
        domains.append(TopologyDomains(key: key, nodes: cluster.nodes))
        domainNumbers[key] = domains.count - 1
        return domains.count - 1
    }

    private mutating func change(_ pod: Int, _ change: (inout InterPodRules.RuleSet) -> Void) {
        if slots[pod] < 0 {
            slots[pod] = kinds.count
            kinds.append(InterPodRules.RuleSet())
        }
        change(&kinds[slots[pod]])
    }

    /// The unfinished pods by the terms they carry, in the order of the first pod of each.
    private func carriers(_ terms: (Pod) -> [PodAffinityTerm]) -> [(term: PodAffinityTerm, pods: [Int])] {
        var numbers: [PodAffinityTerm: Int] = [:]
        var result: [(term: PodAffinityTerm, pods: [Int])] = []
        var row = Int32(-1)
        var own: [Int] = []
        for index in cluster.places(whereTraits: { !terms($0).isEmpty }) where !cluster.pods[index].isFinished {
            if rows[index] != row {
                row = rows[index]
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

    /// Neither may a carrier stand beside what its term selects, nor that beside the carrier.
    private mutating func addAntiAffinity(_ index: PodSelectorIndex) {
        for (term, carriers) in carriers(\.podAntiAffinity) {
            let selected = selected(by: term, index)
            let domains = domains(of: term.topologyKey)
            let targets = tally(over: domains)
            let holders = selected == carriers ? targets : tally(over: domains)
            for pod in selected {
                change(pod) { kind in
                    kind.adds.append(targets)
                    kind.avoids.append(holders)
                }
            }
            if selected == carriers { continue }
            for pod in carriers {
                change(pod) { kind in
                    kind.adds.append(holders)
                    kind.avoids.append(targets)
                }
            }
        }
    }

    private mutating func addAffinity(_ index: PodSelectorIndex) {
        let carriers = carriers(\.podAffinity)
        var missesItself: Set<Int> = []
        for (term, pods) in carriers {
            let selected = selected(by: term, index)
            let anchors = tally(over: domains(of: term.topologyKey))
            for pod in selected { change(pod) { $0.anchors.append(anchors) } }
            for pod in pods { change(pod) { $0.needs.append(anchors) } }
            missesItself.formUnion(Set(pods).subtracting(selected))
        }
        for pod in Set(carriers.flatMap(\.pods)) {
            change(pod) { $0.groundsItself = !missesItself.contains(pod) }
        }
    }
}

extension PodNodeRequirements {
    /// Whether a topology spread counts the node: a cordon is a taint, too.
    fileprivate func count(_ node: Node) -> Bool { !(mindTaints && node.unschedulable) && admit(node) }

    fileprivate var mindTaints: Bool { tolerations != nil }
}

extension InterPodRulesBuilder {
    private struct Constraint: Hashable {
        var namespace: String
        var spread: TopologySpread
        /// Tells which nodes the spread counts.
        var nodes: PodNodeRequirements
    }

    private mutating func addSpread(_ index: PodSelectorIndex) {
        var numbers: [Constraint: Int] = [:]
        var constraints: [(constraint: Constraint, pods: [Int])] = []
        var row = Int32(-1)
        var own: [Int] = []
        for index in cluster.places(whereTraits: { !$0.topologySpread.isEmpty }) where !cluster.pods[index].isFinished {
            if rows[index] != row {
                row = rows[index]
                let pod = cluster.pods[index]
                own = pod.topologySpread.map { spread in
                    let nodes = PodNodeRequirements(of: spread, in: pod)
                    let constraint = Constraint(namespace: pod.id.namespace, spread: spread, nodes: nodes)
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

    private mutating func addSpread(_ constraint: Constraint, _ pods: [Int], _ index: PodSelectorIndex) {
        let spread = constraint.spread
        let counted =
            spread.selector.map { selector in
                index.pods(matching: selector) { $0.id.namespace == constraint.namespace && !$0.terminating }
            } ?? []
        let tally = tally(
            over: domains(of: spread.topologyKey),
            eligible: nodeSet(constraint.nodes),
            leavesWithNode: constraint.nodes.mindTaints
        )
        for pod in counted { change(pod) { $0.adds.append(tally) } }
        let selected = Set(counted)
        for pod in pods {
            let rule = InterPodRules.SpreadRule(
                tally: tally,
                maxSkew: spread.maxSkew,
                minDomains: spread.minDomains ?? 1,
                isSelf: selected.contains(pod)
            )
            change(pod) { $0.spreads.append(rule) }
        }
    }

    private mutating func nodeSet(_ nodes: PodNodeRequirements) -> Int {
        if let known = setNumbers[nodes] { return known }
        nodeSets.append(cluster.nodes.map(nodes.count))
        setNumbers[nodes] = nodeSets.count - 1
        return nodeSets.count - 1
    }

    /// One tally for each port that somebody binds.
    private mutating func addPorts() {
        var numbers: [HostPort: Int] = [:]
        let binders = cluster.places { !$0.hostPorts.isEmpty }.filter { !cluster.pods[$0].isFinished }
        for index in binders {
            for port in cluster.pods[index].hostPorts where numbers[port] == nil {
                numbers[port] = tally(over: Self.byNode)
            }
        }
        let ports = numbers.sorted { $0.value < $1.value }
        for index in binders {
            let own = Set(cluster.pods[index].hostPorts)
            let taken = ports.filter { port, _ in own.contains { $0.conflicts(with: port) } }.map(\.value)
            change(index) { kind in
                kind.adds += own.compactMap { numbers[$0] }.sorted()
                kind.ports += taken
            }
        }
    }

    /// Two tallies for each disk that a pod has for itself on its node: one of all its users, and one of those that write.
    private mutating func addDisks() {
        var users: [String: [Int]] = [:]
        for index in cluster.places(whereTraits: { !$0.exclusiveDisks.isEmpty }) where !cluster.pods[index].isFinished {
            for disk in cluster.pods[index].exclusiveDisks { users[disk.name, default: []].append(index) }
        }
        for (name, pods) in users.sorted(by: { $0.key < $1.key }) where pods.count > 1 {
            let (all, writers) = (tally(over: Self.byNode), tally(over: Self.byNode))
            for pod in pods {
                let isWriter = cluster.pods[pod].exclusiveDisks.contains { $0.name == name && !$0.isReadOnly }
                change(pod) { kind in
                    kind.adds += isWriter ? [all, writers] : [all]
                    kind.avoids.append(isWriter ? all : writers)
                }
            }
        }
    }

    /// Pods whose volume attaches to one node stand together.
    private mutating func addSharedClaims() {
        var users: [ClaimID: [Int]] = [:]
        for index in cluster.places(whereTraits: { !$0.claims.isEmpty }) where !cluster.pods[index].isFinished {
            let pod = cluster.pods[index]
            for name in Set(pod.claims) {
                let claim = ClaimID(namespace: pod.id.namespace, name: name)
                if cluster.volumes[claim]?.attachesToOneNode == true { users[claim, default: []].append(index) }
            }
        }
        for (_, all) in users.sorted(by: { $0.key < $1.key }) where all.count > 1 {
            // While a pod ends on another node, the volume is still there: those that wait for it may do so anywhere.
            let homes = Set(all.map { cluster.pods[$0] }.filter { !$0.terminating }.compactMap(\.node))
            let pods = all.filter { !cluster.pods[$0].terminating || cluster.pods[$0].node.map(homes.contains) == true }
            if pods.count < 2 { continue }
            let tally = tally(over: Self.byNode)
            for pod in pods {
                change(pod) { kind in
                    kind.adds.append(tally)
                    kind.together.append(tally)
                }
            }
        }
    }
}
