extension Finding {
    /// True if the finding describes a side effect of a drain, such as a single replica's downtime. Blocking findings
    /// never count, even if the user has accepted them. An accepted finding has a `subject`.
    fileprivate var isSideEffect: Bool {
        severity != .obstacle && subject == nil && Self.sideEffectRules.contains(rule)
    }

    private static let sideEffectRules = Set<Rule>([
        .singleReplica, .singleWebhookPod, .slowShutdown, .evictionForbidden, .unknownController, .toleratesCordon,
        .controlPlaneQuorum,
    ]).union(ActiveWaivers.placementRules)
}

extension [Finding] {
    /// Keeps a finding about a side effect only if its node is in `nodes`. The other nodes are not drained. Findings
    /// without a node are kept.
    func keepingSideEffects(onlyOn nodes: Set<String>) -> [Finding] {
        filter { finding in !finding.isSideEffect || finding.node.map(nodes.contains) != false }
    }
}
