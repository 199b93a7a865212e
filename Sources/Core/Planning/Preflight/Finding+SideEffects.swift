extension Finding {
    /// What people may notice of the service of its node. A waived obstacle has a subject, and is none.
    fileprivate var isEffect: Bool { severity != .obstacle && subject == nil && Self.effects.contains(rule) }

    private static let effects = Set<Rule>([
        .singleReplica, .loneWebhook, .slowShutdown, .evictionForbidden, .unknownController, .toleratesCordon,
        .controlPlaneQuorum,
    ]).union(ActiveWaivers.placeRules)
}

extension [Finding] {
    /// Without what people would notice if other nodes than these left, too.
    func withEffects(onlyOn nodes: Set<String>) -> [Finding] {
        filter { finding in !finding.isEffect || finding.node.map(nodes.contains) != false }
    }
}
