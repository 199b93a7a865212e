package import ClusterModel

/// A playbook step that runs once for the whole cluster, between two waves.
package struct ClusterLevelPlaybookStep: Codable, Hashable, Sendable {
    /// The minor versions of an upgrade for which the step runs.
    package enum KubernetesMinorVersionFilter: Codable, Hashable, Sendable {
        case each
        /// Only these minor versions, each written as `1.34`.
        case only([String])
    }

    package var step: PlaybookStep
    package var point: RolloutMilestone
    /// Nil if the step runs only once in the whole plan.
    package var minors: KubernetesMinorVersionFilter?

    package init(_ step: PlaybookStep, at point: RolloutMilestone, minors: KubernetesMinorVersionFilter? = nil) {
        (self.step, self.point, self.minors) = (step, point, minors)
    }
}

extension ClusterLevelPlaybookStep.KubernetesMinorVersionFilter {
    /// - Parameter version: nil if the plan is not an upgrade.
    package func contains(_ version: Version?) -> Bool {
        guard case .only(let minors) = self else { return true }
        return version.map { minors.contains("\($0.major).\($0.minor)") } ?? false
    }

    /// Reads `each`, one minor version, or a list of them.
    static func read(_ node: YAMLValueWithLocation) -> Self? {
        if !node.isList, node.text() == "each" { return .each }
        let items = node.oneOrMore
        if items.isEmpty {
            return node.reportProblem(
                "the list of minor versions is empty",
                fix: "use `each`, or a list such as [1.34]"
            )
        }
        return .only(
            items.compactMap { item in
                guard let text = item.text() else { return nil }
                guard let version = Version(text), version.patch == nil else {
                    return item.reportProblem(
                        "`\(text)` is not a minor version",
                        fix: "use `each`, or a version such as 1.34"
                    )
                }
                return "\(version.major).\(version.minor)"
            }
        )
    }
}
