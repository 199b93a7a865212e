extension Finding {
    /// True if the finding describes a side effect of draining its node, such as the downtime of a single replica.
    /// False for a blocking finding that the user has accepted. Such an accepted finding can be recognized because its
    /// `subject` is set.
    fileprivate var isSideEffect: Bool {
        severity != .obstacle && subject == nil && Self.sideEffectRules.contains(rule)
    }

    private static let sideEffectRules = Set<Rule>([
        .singleReplica, .singleWebhookPod, .slowShutdown, .evictionForbidden, .unknownController, .toleratesCordon,
        .controlPlaneQuorum,
    ]).union(ActiveWaivers.placementRules)
}

extension [Finding] {
    /// Drops the findings about side effects of draining a node that is not in `nodes`. Only `nodes` are drained, so
    /// those effects do not occur.
    func withEffects(onlyOn nodes: Set<String>) -> [Finding] {
        filter { finding in !finding.isSideEffect || finding.node.map(nodes.contains) != false }
    }
}
