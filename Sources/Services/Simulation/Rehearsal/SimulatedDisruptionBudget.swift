import ClusterModel

/// The state of a PDB in the simulated cluster. It counts all pods that it selects, from any workload.
struct SimulatedDisruptionBudget: Sendable {
    /// The number of pods that the PDB selects.
    let podCount: Int
    /// True if a Kubernetes operator manages the PDB, and lets all its pods on one node be evicted together.
    let drainsOneNodeAtATime: Bool
    /// True if a Kubernetes operator manages the PDB, and migrates a pod's work to another node before the pod ends.
    let migratesLive: Bool
    private var budget: DisruptionBudget
    private var maxUnavailable: Int
    private var unavailable = 0
    /// The node that is being drained, and how many of the PDB's pods it had. Used only with `drainsOneNodeAtATime`.
    private var drainingNode: (node: Int, pods: Int)?

    init(_ budget: DisruptionBudget, podCount: Int) {
        let allowed = podCount - budget.rule.desiredHealthy(of: podCount)
        let managingOperator = budget.managingOperator
        let isLifted = allowed <= 0 || allowed == 1 && managingOperator?.releasesWholeNodes == true
        drainsOneNodeAtATime = managingOperator != nil && managingOperator?.condition == nil && isLifted
        migratesLive = managingOperator?.migratesLive ?? false
        (self.budget, self.podCount, maxUnavailable) = (budget, podCount, allowed)
    }

    /// How many of the PDB's pods may be unavailable at once. With `drainsOneNodeAtATime`, the number is not limited.
    var effectiveMaxUnavailable: Int { drainsOneNodeAtATime ? podCount : max(0, maxUnavailable) }

    func allowsEviction(from node: Int) -> Bool {
        drainsOneNodeAtATime ? drainingNode.map { $0.node == node } ?? true : unavailable < maxUnavailable
    }

    /// Counts one more of the PDB's pods as unavailable.
    ///
    /// - Parameter pods: how many of the PDB's pods are on `node`.
    mutating func markUnavailable(on node: Int, of pods: Int) {
        unavailable += 1
        if drainsOneNodeAtATime, drainingNode == nil { drainingNode = (node, pods) }
    }

    mutating func recover() {
        unavailable -= 1
        if unavailable == 0 { drainingNode = nil }
    }

    /// Changes the PDB's `minAvailable` or `maxUnavailable`.
    mutating func changeRule(to rule: DisruptionBudget.Rule) {
        budget.rule = rule
        maxUnavailable = podCount - rule.desiredHealthy(of: podCount)
    }

    /// The PDB and its status, as the API would return them. If `drainsOneNodeAtATime` is set, the PDB lets all its
    /// pods leave the draining node.
    var apiObject: DisruptionBudget {
        var shown = budget
        if let drainingNode { shown.rule = .maxUnavailable(.count(drainingNode.pods)) }
        let allowed = drainingNode?.pods ?? maxUnavailable
        shown.status = DisruptionBudget.Status(
            disruptionsAllowed: max(0, allowed - unavailable),
            currentHealthy: podCount - unavailable,
            desiredHealthy: podCount - allowed,
            expectedPods: podCount
        )
        return shown
    }
}
