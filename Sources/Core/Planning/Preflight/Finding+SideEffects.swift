extension Finding {
    /// What people may notice of the service of its node. A waived obstacle has a subject, and is none.
    fileprivate var isSideEffect: Bool {
        severity != .obstacle && subject == nil && Self.sideEffectRules.contains(rule)
    }

    private static let sideEffectRules = Set<Rule>([
        .singleReplica, .singleWebhookPod, .slowShutdown, .evictionForbidden, .unknownController, .toleratesCordon,
        .controlPlaneQuorum,
    ]).union(ActiveWaivers.placementRules)
}

extension [Finding] {
    /// Without what people would notice if other nodes than these left, too.
    func withEffects(onlyOn nodes: Set<String>) -> [Finding] {
        filter { finding in !finding.isSideEffect || finding.node.map(nodes.contains) != false }
    }
}
