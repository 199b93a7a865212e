extension Finding {
    /// True if the finding describes a side effect of draining its node, such as the downtime of a single replica.
    /// False for a blocking finding that the user has accepted. The code recognizes an accepted finding by its non-nil
    /// `subject`.
    fileprivate var isSideEffect: Bool {
        severity != .obstacle && subject == nil && Self.sideEffectRules.contains(rule)
    }

    private static let sideEffectRules = Set<Rule>([
        .singleReplica, .singleWebhookPod, .slowShutdown, .evictionForbidden, .unknownController, .toleratesCordon,
        .controlPlaneQuorum,
    ]).union(ActiveWaivers.placementRules)
}

extension [Finding] {
    /// Drops the findings about side effects of drains that will not happen. Only the nodes in `nodes` are drained.
    func withEffects(onlyOn nodes: Set<String>) -> [Finding] {
        filter { finding in !finding.isSideEffect || finding.node.map(nodes.contains) != false }
    }
}
