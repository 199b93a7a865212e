import ClusterModel

/// A budget of a simulated cluster, counted over all pods that it selects, whosever they are.
struct SimulatedDisruptionBudget: Sendable {
    /// How many pods it selects.
    let pods: Int
    /// Its operator lifts it for all pods of a node, one node at a time.
    let isNodewise: Bool
    /// Its operator has the work of a pod go on elsewhere before the pod ends.
    let startsFirst: Bool
    private var budget: DisruptionBudget
    private var maxUnavailable: Int
    private var unavailable = 0
    /// The node whose pods are missing first, and how many it had; only where nodes count.
    private var drainingNode: (node: Int, pods: Int)?

    init(_ budget: DisruptionBudget, pods: Int) {
        let allowed = pods - budget.rule.desiredHealthy(of: pods)
        let managingOperator = budget.managingOperator
        let isLifted = allowed <= 0 || allowed == 1 && managingOperator?.releasesWholeNodes == true
        isNodewise = managingOperator != nil && managingOperator?.condition == nil && isLifted
        startsFirst = managingOperator?.migratesLive ?? false
        (self.budget, self.pods, maxUnavailable) = (budget, pods, allowed)
    }

    /// How many of its pods may be missing at once; all of them where nodes count.
    var effectiveMaxUnavailable: Int { isNodewise ? pods : max(0, maxUnavailable) }

    func allowsEviction(from node: Int) -> Bool {
        isNodewise ? drainingNode.map { $0.node == node } ?? true : unavailable < maxUnavailable
    }

    /// - Parameter pods: how many of its pods the node has.
    mutating func markUnavailable(on node: Int, of pods: Int) {
        unavailable += 1
        if isNodewise, drainingNode == nil { drainingNode = (node, pods) }
    }

    mutating func recover() {
        unavailable -= 1
        if unavailable == 0 { drainingNode = nil }
    }

    /// Its owner changes the rule.
    mutating func changeRule(to rule: DisruptionBudget.Rule) {
        budget.rule = rule
        maxUnavailable = pods - rule.desiredHealthy(of: pods)
    }

    /// As the cluster shows it. While a node leaves, the rest of its pods may go as well.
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
