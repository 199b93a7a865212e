import ClusterModel
import KubernetesReleases
import PlanModel

extension [Finding] {
    /// Tells in each add-on warning when to upgrade the add-on, such as "before 1.33". This is needed if the control
    /// plane passes through several minor versions. The earlier checks see only one version at a time.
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
