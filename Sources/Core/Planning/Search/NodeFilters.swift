import ClusterModel

/// The scheduler's filters that look at nodes alone, for all pods of a cluster; pods that ask for the same share one answer.
struct NodeFilters: Sendable {
    private struct RuleSet: Hashable {
        var requirements: PodNodeRequirements
        /// A claim is missing, not bound, or another pod's alone.
        var hasClaimProblem: Bool

        func admit(_ node: Node) -> Bool { !hasClaimProblem && requirements.areMet(by: node) }
    }

    /// By pod: the number of its rules.
    let rules: [Int32]
    /// By rules: the open nodes that satisfy them, ascending.
    let nodes: [[Int]]
    /// By rules: an open node on which the scheduler may put such a pod, and where it never starts.
    private let misschedulingNodes: [Int32: Int]
    private let distinct: [RuleSet]
    /// By rules and node.
    private let admits: [Bool]
    private let width: Int

    init(_ cluster: Cluster, isOpen: [Bool]) {
        var numbers: [RuleSet: Int32] = [:]
        var distinct: [RuleSet] = []
        let (claims, images) = (VolumeClaimCheck(cluster), ImageRequirementsFinder(cluster))
        var last: (rules: RuleSet, number: Int32)?
        let rows = cluster.templateNumbers
        var known = Int32(-1)
        rules = cluster.pods.indices.map { index in
            if let last, rows[index] == known { return last.number }
            let pod = cluster.pods[index]
            known = pod.claims.isEmpty && images.isUniform ? rows[index] : -1
            let volumes = pod.claims.isEmpty || pod.isFinished ? [] : cluster.volumes(of: pod)
            let key = RuleSet(
                requirements: PodNodeRequirements(of: pod, images: images.requirements(of: pod), volumes: volumes),
                hasClaimProblem: !pod.claims.isEmpty && claims.problem(of: pod) != nil
            )
            if let last, last.rules == key { return last.number }
            let number = numbers[key] ?? Int32(distinct.count)
            if numbers[key] == nil {
                numbers[key] = number
                distinct.append(key)
            }
            last = (key, number)
            return number
        }
        self.distinct = distinct
        let admits = distinct.map { rules in zip(cluster.nodes, isOpen).map { $1 && rules.admit($0) } }
        self.admits = admits.flatMap { $0 }
        width = isOpen.count
        nodes = admits.map { row in row.indices.filter { row[$0] } }
        misschedulingNodes = distinct.indices.reduce(into: [:]) { misschedulingNodes, index in
            misschedulingNodes[Int32(index)] = Self.misschedulingNode(
                for: distinct[index],
                among: cluster.nodes,
                isOpen
            )
        }
    }

    private static func misschedulingNode(for rules: RuleSet, among nodes: [Node], _ isOpen: [Bool]) -> Int? {
        let images = rules.requirements.images
        if images.isEmpty { return nil }
        var seen = rules
        seen.requirements.images = ImageRequirements()
        return nodes.indices.first { isOpen[$0] && !images.areMet(by: nodes[$0]) && seen.admit(nodes[$0]) }
    }

    /// The open nodes that take the pod, ascending.
    func nodes(for pod: Int) -> [Int] { nodes[Int(rules[pod])] }

    func admits(_ pod: Int, on node: Int) -> Bool { admits[Int(rules[pod]) * width + node] }

    func requirements(of pod: Int) -> PodNodeRequirements { distinct[Int(rules[pod])].requirements }

    /// A node on which the scheduler may put the pod, and where it never starts; nil where there is none.
    func misschedulingNode(for pod: Int) -> Int? { misschedulingNodes[rules[pod]] }

    var hasMisschedulingNodes: Bool { !misschedulingNodes.isEmpty }

    /// Whether a node that has been out takes the pod again.
    ///
    /// - Parameter isUncordoned: as if somebody else's cordon were gone.
    func admits(_ pod: Int, onReturnOf node: Node, isUncordoned: Bool = false) -> Bool {
        if node.staysCordoned, !isUncordoned { return false }
        let rules = distinct[Int(rules[pod])]
        return !rules.hasClaimProblem && rules.requirements.mismatch(with: node, isBack: true) == nil
    }
}

extension Node {
    /// By somebody else, whose cordon is still there after the maintenance.
    var staysCordoned: Bool { unschedulable && cordonOwner == nil }
}
