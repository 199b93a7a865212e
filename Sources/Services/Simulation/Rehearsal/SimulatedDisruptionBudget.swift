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
    private var mayMiss: Int
    private var missing = 0
    /// The node whose pods are missing first, and how many it had; only where nodes count.
    private var leaving: (node: Int, pods: Int)?

    init(_ budget: DisruptionBudget, pods: Int) {
        let room = pods - budget.rule.desiredHealthy(of: pods)
        let keeper = budget.keeper
        let isLifted = room <= 0 || room == 1 && keeper?.letsNodesGo == true
        isNodewise = keeper != nil && keeper?.condition == nil && isLifted
        startsFirst = keeper?.movesWhileRunning ?? false
        (self.budget, self.pods, mayMiss) = (budget, pods, room)
    }

    /// How many of its pods may be missing at once; all of them where nodes count.
    var mostMissing: Int { isNodewise ? pods : max(0, mayMiss) }

    func letsGo(from node: Int) -> Bool {
        isNodewise ? leaving.map { $0.node == node } ?? true : missing < mayMiss
    }

    /// - Parameter pods: how many of its pods the node has.
    mutating func miss(on node: Int, of pods: Int) {
        missing += 1
        if isNodewise, leaving == nil { leaving = (node, pods) }
    }

    mutating func recover() {
        missing -= 1
        if missing == 0 { leaving = nil }
    }

    /// Its owner changes the rule.
    mutating func retune(to rule: DisruptionBudget.Rule) {
        budget.rule = rule
        mayMiss = pods - rule.desiredHealthy(of: pods)
    }

    /// As the cluster shows it. While a node leaves, the rest of its pods may go as well.
    var shown: DisruptionBudget {
        var shown = budget
        if let leaving { shown.rule = .maxUnavailable(.count(leaving.pods)) }
        let allowed = leaving?.pods ?? mayMiss
        shown.status = DisruptionBudget.Status(
            disruptionsAllowed: max(0, allowed - missing),
            currentHealthy: pods - missing,
            desiredHealthy: pods - allowed,
            expectedPods: pods
        )
        return shown
    }
}
