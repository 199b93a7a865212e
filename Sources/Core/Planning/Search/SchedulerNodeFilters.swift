import ClusterModel
import PlanModel

/// The scheduler's filters that depend only on the node, evaluated for all pods. Pods with equal requirements share one
/// result.
struct SchedulerNodeFilters: Sendable {
    private struct PodRequirementsKey: Hashable {
        var requirements: SchedulingRequirements
        /// True if a claim is missing, unbound, or in exclusive use by another pod.
        var hasClaimProblem: Bool

        func admit(_ node: Node) -> Bool { !hasClaimProblem && requirements.areMet(by: node) }
    }

    /// For each pod: the index of its set of node requirements. Pods with equal requirements share one set.
    let requirementSetOfPod: [Int32]
    /// For each set of node requirements: the schedulable nodes that satisfy it, in ascending order.
    let nodes: [[Int]]
    /// The scheduler might put a pod on a node with the wrong OS or CPU architecture. This holds one such node for each
    /// set of node requirements, by the set's ID.
    private let misschedulingNodes: [Int32: Int]
    private let distinct: [PodRequirementsKey]
    /// Whether a node satisfies a set of node requirements. Indexed by set and node.
    private let admits: [Bool]
    private let width: Int

    init(_ cluster: Cluster, isOpen: [Bool]) {
        var numbers: [PodRequirementsKey: Int32] = [:]
        var distinct: [PodRequirementsKey] = []
        let (claims, images) = (PVCSchedulabilityCheck(cluster), ImagePlatformDetector(cluster))
        var last: (rules: PodRequirementsKey, number: Int32)?
        let rows = cluster.templateNumbers
        var known = Int32(-1)
        requirementSetOfPod = cluster.pods.indices.map { index in
            if let last, rows[index] == known { return last.number }
            let pod = cluster.pods[index]
            known = pod.claims.isEmpty && images.isUniform ? rows[index] : -1
            let volumes = pod.claims.isEmpty || pod.isFinished ? [] : cluster.volumes(of: pod)
            let key = PodRequirementsKey(
                requirements: SchedulingRequirements(of: pod, images: images.requirements(of: pod), volumes: volumes),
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

    private static func misschedulingNode(for rules: PodRequirementsKey, among nodes: [Node], _ isOpen: [Bool]) -> Int?
    {
        let images = rules.requirements.images
        if images.isEmpty { return nil }
        var seen = rules
        seen.requirements.images = ContainerImageRequirements()
        return nodes.indices.first { isOpen[$0] && !images.areMet(by: nodes[$0]) && seen.admit(nodes[$0]) }
    }

    /// The schedulable nodes that accept the pod, in ascending order.
    func nodes(for pod: Int) -> [Int] { nodes[Int(requirementSetOfPod[pod])] }

    func admits(_ pod: Int, on node: Int) -> Bool { admits[Int(requirementSetOfPod[pod]) * width + node] }

    func requirements(of pod: Int) -> SchedulingRequirements { distinct[Int(requirementSetOfPod[pod])].requirements }

    /// A node that the scheduler would accept, but on which the pod cannot start. Nil if there is none.
    func misschedulingNode(for pod: Int) -> Int? { misschedulingNodes[requirementSetOfPod[pod]] }

    var hasMisschedulingNodes: Bool { !misschedulingNodes.isEmpty }

    /// Whether the node will accept the pod after the node's maintenance.
    ///
    /// - Parameter isUncordoned: If true, a cordon that another user or tool has set is ignored.
    func admits(_ pod: Int, onReturnOf node: Node, isUncordoned: Bool = false) -> Bool {
        if node.staysCordoned, !isUncordoned { return false }
        let rules = distinct[Int(requirementSetOfPod[pod])]
        return !rules.hasClaimProblem && rules.requirements.mismatch(with: node, afterMaintenance: true) == nil
    }
}

extension Node {
    /// True if another user or tool has cordoned the node. Evenkeel does not remove such a cordon after the
    /// maintenance.
    var staysCordoned: Bool { unschedulable && cordonOwner == nil }
}
