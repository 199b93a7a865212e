import ClusterModel
import KubernetesReleases

extension [Finding] {
    /// Adds to each add-on warning when the add-on must be upgraded, for example before 1.33. Only for control-plane
    /// upgrades over several minor versions. The earlier checks cannot tell this, because each sees only one version.
    func withAddOnUpgrades(for request: PlanRequest, in cluster: Cluster) -> [Finding] {
        let steps = UpgradePath(of: request, in: cluster)?.versionSteps.filter { !$0.controlPlane.isEmpty } ?? []
        guard let first = steps.first?.version.minor, let last = steps.last?.version.minor, first < last,
            contains(where: \.isAddOnWarning)
        else { return self }
        let outdated = AddOnCompatibilityCheck(cluster, isManaged: false).tooOld(onTheWayThrough: first...last)
        let warnings = outdated.map { addOn in
            var finding = Finding(
                rule: .addOn,
                severity: .warning,
                message: LocalizableMessage(addOn.message),
                fix: LocalizableMessage(addOn.fix)
            )
            finding.addOnUpgrades = addOn.upgrades
            return finding
        }
        return filter { !$0.isAddOnWarning } + Set(warnings)
    }
}

extension Finding {
    fileprivate var isAddOnWarning: Bool { rule == .addOn && severity == .warning }
}
