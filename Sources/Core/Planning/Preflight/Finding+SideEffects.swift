import PlanModel

extension Finding {
    /// True if the finding only reports a side effect of a drain, such as a single replica's downtime. A blocking
    /// finding is no side effect. Neither is an accepted one, which has a `subject`.
    fileprivate var isSideEffect: Bool {
        severity != .obstacle && subject == nil && Self.sideEffectRules.contains(rule)
    }

    private static let sideEffectRules = Set<Rule>([
        .singleReplica, .singleWebhookPod, .slowShutdown, .evictionForbidden, .unknownController, .toleratesCordon,
        .controlPlaneQuorum,
    ]).union(ActiveWaivers.placementRules)
}

extension [Finding] {
    /// Only a drained node has side effects. So this drops the side-effect findings of nodes outside `nodes`. All other
    /// findings stay.
    func keepingSideEffects(onlyOn nodes: Set<String>) -> [Finding] {
        filter { finding in !finding.isSideEffect || finding.node.map(nodes.contains) != false }
    }
}
