import BackendAPI
import ClusterModel
import KubernetesReleases
import PlanModel
import Planning

/// Checks what must change before the cluster can be upgraded.
extension ClusterDiagnosis {
    /// How ready a cluster is for a release of Kubernetes.
    package struct UpgradeReadiness: Encodable, Hashable {
        /// The minor version, such as `1.36`.
        package var version: String
        /// The number of changes that are needed before the upgrade.
        var missing: Int
        /// False if a check could not run, so more changes might be needed.
        var fullyChecked: Bool
    }

    /// The number of upcoming minor versions to check.
    private static let minorsToCheck = 2

    /// Reports what must change before the cluster can be upgraded to the next minor versions.
    ///
    /// Only a problem that blocks the very next upgrade gets the severity `broken`. `waivers` are the problems that the
    /// user has accepted; they are only warnings.
    mutating func checkNextReleases(_ cluster: Cluster, _ report: HealthReport, waivers: [Waiver]) {
        guard system == "Kubernetes", let server = cluster.currentVersion, server.major == 1 else { return }
        let servers = cluster.controlPlane.servers.keys.sorted()
        let check = ReleaseCompatibilityCheck(cluster, servers: Set(servers))
        let addOns = AddOnCompatibilityCheck(cluster, isManaged: servers.isEmpty)
        let isAllRead =
            report.skippedChecks.isEmpty && cluster.missedChecks().isEmpty
            && cluster.upgradeCheckData.failedQueries.isEmpty
            && cluster.upgradeCheckData.unreadNodes.isEmpty
        for minor in (server.minor + 1)...(server.minor + Self.minorsToCheck) {
            let isNext = minor == server.minor + 1
            var missing = report.deprecated.count { Version($0.removedIn)?.minor == minor }
            if isNext, EmulatedVersionFlags(in: cluster) != nil { missing += 1 }
            // Report problems with API objects, such as a removed API version, on the API server nodes. These problems
            // would block the upgrade of those nodes.
            var found = check.objectIssues(from: minor - 1, kubelets: minor - 1, to: minor)
                .map { UpgradeFinding(concern: $0, nodes: servers) }
            for node in cluster.nodes where !node.isVirtual {
                found += check.issues(of: node, from: minor - 1, to: Version(major: 1, minor: minor)).map {
                    UpgradeFinding(concern: $0, nodes: [node.name])
                }
            }
            let oldAddOns = addOns.tooOld(for: minor)
            missing += oldAddOns.count
            for old in oldAddOns where !findings.contains(where: { $0.message == old.message }) {
                add("next-release", .warning, "1.\(minor)", old.message, old.fix)
            }
            let byFact = Dictionary(grouping: found.filter { $0.concern.severity != .info }, by: \.concern.change)
            missing += byFact.count
            let entries = byFact.values.map { relatedFindings in
                Self.entry(
                    for: relatedFindings,
                    check,
                    minor: minor,
                    isObstacle: isNext && relatedFindings.contains { $0.blocksUpgrade(despite: waivers) }
                )
            }
            for entry in entries.sorted(by: { $0.message < $1.message }) {
                add(entry.check, entry.severity, entry.subject, entry.message, entry.fix)
            }
            let beyondTable = KubernetesBreakingChangeTable.kubernetes.missedCheck(for: minor)
            let missed = addOns.missedChecks(for: minor) + [beyondTable].compactMap(\.self)
            if isNext { for check in missed { add(check) } }
            let isFullyChecked = isAllRead && missed.isEmpty
            nextReleases.append(UpgradeReadiness(version: "1.\(minor)", missing: missing, fullyChecked: isFullyChecked))
        }
        notes.append(addOns.summary)
        notes.append(readinessText)
    }

    /// A problem for an upgrade, and the nodes whose upgrade it would block.
    private struct UpgradeFinding {
        var concern: UpgradeIssue
        var nodes: [String]

        func blocksUpgrade(despite waivers: [Waiver]) -> Bool {
            let waived = Set(waivers.filter { $0.rule == Finding.Rule(concern.change) }.map(\.subject))
            return concern.severity == .blocking && !waived.contains(concern.change.dashedName)
                && !waived.isSuperset(of: nodes)
        }
    }

    /// Merges the findings about one change in a Kubernetes release into one entry of the report.
    private static func entry(
        for relatedFindings: [UpgradeFinding],
        _ check: ReleaseCompatibilityCheck,
        minor: Int,
        isObstacle: Bool
    ) -> Problem {
        let fact = relatedFindings[0].concern.change
        let concerns =
            fact.affectsAllEtcdMembers
            ? [check.etcd.issue(fact, ofMembers: relatedFindings.flatMap(\.nodes), to: Version(major: 1, minor: minor))]
            : Set(relatedFindings.map(\.concern)).sorted { $0.message < $1.message }
        var message = concerns[0].message
        if concerns.count > 1 { message += " (and \((concerns.count - 1).counted("more finding")) like it)" }
        if isObstacle {
            let waiver = "\(Finding.Rule(fact).rawValue) \(fact.dashedName) until YYYY-MM-DD: REASON"
            message += ". This blocks `plan upgrade` unless you pass --waive \"\(waiver)\""
        }
        return Problem(
            check: "next-release",
            severity: isObstacle ? .broken : .warning,
            subject: "1.\(minor)",
            message: message,
            fix: "\(concerns[0].fix)"
        )
    }

    /// Warns if the control plane still has `--emulated-version`, which silently keeps the cluster at the old version.
    ///
    /// Only an upgrade with `--trial` sets the flag on purpose, to allow a rollback.
    mutating func checkEmulatedVersion(_ cluster: Cluster) {
        guard let flags = EmulatedVersionFlags(in: cluster) else { return }
        guard let emulated = cluster.emulatedVersion else {
            let message = "\(flags.summary), so it would still emulate \(flags.version) after the next upgrade"
            return add("emulated-version", .warning, "", message, EmulatedVersionFlags.removalFix)
        }
        let newer = cluster.nodes.filter { !$0.isVirtual && $0.kubeletVersion?.hasLaterMinor(than: emulated) == true }
        let skew =
            newer.isEmpty ? "" : ", which is too old for the kubelet on \(newer.map(\.name).joined(separator: ", "))"
        add(
            "emulated-version",
            newer.isEmpty ? .warning : .broken,
            "",
            "\(flags.summary), so it behaves like version \(emulated)\(skew)",
            """
            if a `--trial` upgrade is in progress, end it with `evenkeel run --finish-upgrade` or `evenkeel run \
            --rollback`. Otherwise, 
            """
                + EmulatedVersionFlags.removalFix
        )
    }

    /// A summary of how ready the cluster is for the next Kubernetes releases. For example `ready for 1.36; 2 things
    /// have to change before 1.37`.
    private var readinessText: String {
        nextReleases.map { release in
            guard release.missing == 0 else {
                let verb = release.missing == 1 ? "has" : "have"
                return """
                    \(Self.count(release.missing, "thing")) \(verb) to change before you upgrade to \(release.version)
                    """
            }
            return release.fullyChecked
                ? "ready for \(release.version)" : "readiness for \(release.version) was not fully checked"
        }
        .joined(separator: "; ")
    }
}
