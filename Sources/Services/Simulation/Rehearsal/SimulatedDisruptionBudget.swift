import ClusterModel

/// The state of a PDB in the simulated cluster. It counts all pods that it selects, from any workload.
struct SimulatedDisruptionBudget: Sendable {
    /// The number of pods that the PDB selects.
    let pods: Int
    /// True if a Kubernetes operator manages the PDB node by node. All of the PDB's pods on one node may then be
    /// evicted together, but only on one node at a time.
    let isNodewise: Bool
    /// True if a Kubernetes operator manages the PDB, and migrates a pod's work to another node before the pod ends.
    let startsFirst: Bool
    private var budget: DisruptionBudget
    private var maxUnavailable: Int
    private var unavailable = 0
    /// The node that is being drained, and the number of the PDB's pods that were on this node. Used only if the PDB
    /// allows evictions on one node at a time (`isNodewise`).
    private var drainingNode: (node: Int, pods: Int)?

    init(_ budget: DisruptionBudget, pods: Int) {
        let allowed = pods - budget.rule.desiredHealthy(of: pods)
        let managingOperator = budget.managingOperator
        let isLifted = allowed <= 0 || allowed == 1 && managingOperator?.releasesWholeNodes == true
        isNodewise = managingOperator != nil && managingOperator?.condition == nil && isLifted
        startsFirst = managingOperator?.migratesLive ?? false
        (self.budget, self.pods, maxUnavailable) = (budget, pods, allowed)
    }

    /// The maximum number of the PDB's pods that may be unavailable at once. Some PDBs allow evictions on one node at a
    /// time (`isNodewise`), and do not limit the number of pods. For such a PDB, the value is its total number of pods.
    var effectiveMaxUnavailable: Int { isNodewise ? pods : max(0, maxUnavailable) }

    func allowsEviction(from node: Int) -> Bool {
        isNodewise ? drainingNode.map { $0.node == node } ?? true : unavailable < maxUnavailable
    }

    /// Records that one more pod of the PDB, on `node`, is unavailable.
    ///
    /// - Parameter pods: the number of the PDB's pods on the node.
    mutating func markUnavailable(on node: Int, of pods: Int) {
        unavailable += 1
        if isNodewise, drainingNode == nil { drainingNode = (node, pods) }
    }

    mutating func recover() {
        unavailable -= 1
        if unavailable == 0 { drainingNode = nil }
    }

    /// Changes the PDB's `minAvailable` or `maxUnavailable`.
    mutating func changeRule(to rule: DisruptionBudget.Rule) {
        budget.rule = rule
        maxUnavailable = pods - rule.desiredHealthy(of: pods)
    }

    /// The PDB with its status, as the API would show it. Some PDBs allow evictions on one node at a time
    /// (`isNodewise`). The status of such a PDB allows evicting all its pods from the node that is being drained.
    var apiObject: DisruptionBudget {
        var shown = budget
        if let drainingNode { shown.rule = .maxUnavailable(.count(drainingNode.pods)) }
        let allowed = drainingNode?.pods ?? maxUnavailable
        shown.status = DisruptionBudget.Status(
            disruptionsAllowed: max(0, allowed - unavailable),
            currentHealthy: pods - unavailable,
            desiredHealthy: pods - allowed,
            expectedPods: pods
        )
        return shown
    }
}
