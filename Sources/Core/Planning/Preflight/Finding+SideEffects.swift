extension Finding {
    /// True for a side effect of a drain, such as the downtime of a single replica. False for an accepted blocking
    /// finding, which has a `subject`.
    fileprivate var isSideEffect: Bool {
        severity != .obstacle && subject == nil && Self.sideEffectRules.contains(rule)
    }

    private static let sideEffectRules = Set<Rule>([
        .singleReplica, .singleWebhookPod, .slowShutdown, .evictionForbidden, .unknownController, .toleratesCordon,
        .controlPlaneQuorum,
    ]).union(ActiveWaivers.placementRules)
}

extension [Finding] {
    /// Drops the findings about side effects on other nodes than `nodes`, because those are not drained.
    func keepingSideEffects(onlyOn nodes: Set<String>) -> [Finding] {
        filter { finding in !finding.isSideEffect || finding.node.map(nodes.contains) != false }
    }
}
