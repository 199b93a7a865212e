import ClusterModel
package import KubernetesReleases
package import PlanModel

/// Reports what the cluster must change for the Kubernetes releases up to the target version. Examples are removed APIs
/// or flags, and add-ons that are too old.
struct KubernetesBreakingChangesCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard let target = context.request.targetRelease, target.major == 1 else { return result }
        let servers = Set(context.indexed.controlPlane.servers.keys)
        let check = ReleaseCompatibilityCheck(cluster, servers: servers)
        let found = nodes.flatMap { node in
            check.issues(
                of: cluster.nodes[node],
                from: oldestMinor(on: node),
                to: target,
                handled: isHandledByPlaybook
            )
            .map { (node: node, concern: $0) }
        }
        let nodesByFact = Dictionary(grouping: found, by: \.concern.change).mapValues { Set($0.map(\.node)).sorted() }
        for (node, concern) in found {
            let affected = nodesByFact[concern.change, default: []]
            if !concern.change.affectsAllEtcdMembers {
                report(concern, on: [node], isShared: affected.count > 1, into: &result)
            } else if node == affected.first {
                report(concern.change, onEtcdMembers: affected, to: target, check.etcd, into: &result)
            }
        }
        let kubelets = nodes.compactMap { cluster.nodes[$0].kubeletVersion?.minor }
        var concerns = check.objectIssues(
            from: cluster.currentVersion?.minor,
            kubelets: kubelets.min(),
            to: target.minor
        )
        if context.request.upgradesControllers { concerns += check.etcd.issuesOfControllers(to: target) }
        if let missed = check.etcd.missedCheck(for: target) { result.add(Finding(missed)) }
        let selectedServers = nodes.filter(context.indexed.servesAPI)
        // Only nodes can be blocked, but the API servers might have no Node objects. Then block all nodes. That stops
        // the upgrade of the API servers too.
        let affected = selectedServers.isEmpty && context.request.upgradesControllers ? nodes : selectedServers
        for concern in concerns {
            report(concern, on: affected, isShared: affected.count > 1, into: &result)
        }
        let changesMinor = nodes.contains { oldestMinor(on: $0).map { $0 < target.minor } ?? true }
        checkAddOns(target, isManaged: servers.isEmpty, changesMinor: changesMinor, into: &result)
        result.findings += missedChecks(target, changesMinor: changesMinor).map { Finding($0) }
        if changesMinor { result.findings += runtimesLeftBehind(by: target) }
        if !selectedServers.isEmpty || context.request.upgradesControllers {
            result.findings += packagedProgramFindings(hasDetails: concerns.contains(where: \.isAboutAddOn))
        }
        checkEmulationFlags(target, on: selectedServers, into: &result)
        return result
    }

    /// Whether the playbook takes care of a component argument, such as a removed flag. Evenkeel assumes so if the
    /// playbook's text mentions the argument.
    private func isHandledByPlaybook(_ argument: String) -> Bool { context.playbook?.text.contains(argument) ?? false }

    /// Reports the etcd members that are too old for the new Kubernetes release, in one shared finding. If that finding
    /// blocks the upgrade, the other control-plane nodes are blocked too.
    private func report(
        _ fact: KubernetesBreakingChange,
        onEtcdMembers affected: [Int],
        to target: Version,
        _ check: EtcdUpgradeCheck,
        into result: inout PreflightCheckResult
    ) {
        let byWaiver = Dictionary(grouping: affected) {
            context.waivers.matchingWaiver(for: .versionNote, [fact.dashedName, nodeName($0)])
        }
        for (waiver, members) in byWaiver.sorted(by: { $0.value[0] < $1.value[0] }) {
            let (first, concern) = (members[0], check.issue(fact, ofMembers: members.map(nodeName), to: target))
            report(concern, on: [first], isShared: true, into: &result)
            guard waiver == nil, blocksNodes(concern) else { continue }
            let others = nodes.filter { $0 != first && (context.indexed.servesAPI($0) || members.contains($0)) }
            result.block(others, waitingFor: [first], in: context)
        }
    }

    /// Reports API servers that have `--emulated-version` set to their current version. The flag would keep them at
    /// that version after the upgrade. The upgraded kubelets would then be too new.
    ///
    /// ``VersionSkewCheck`` handles flags with an older version.
    private func checkEmulationFlags(
        _ target: Version,
        on selectedServers: [Int],
        into result: inout PreflightCheckResult
    ) {
        guard context.request.trialPhase == nil, cluster.emulatedVersion == nil,
            let flags = EmulatedVersionFlags(in: cluster),
            target.hasLaterMinor(than: flags.version), !selectedServers.isEmpty,
            !isHandledByPlaybook(Self.emulationKey)
        else { return }
        let message = LocalizableMessage(
            "\(flags.summary), so the API servers would keep emulating the old version instead of running as 1.\(target.minor), and the upgraded kubelets would be too new for them"
                as String
        )
        let fix = LocalizableMessage(
            "use the kubeadm-upgrade playbook, which removes the flag. Alternatively, "
                + EmulatedVersionFlags.removalFix
        )
        // Without a playbook, Evenkeel cannot know whether the upgrade removes the `--emulated-version` flag. So only
        // warn.
        if context.playbook == nil {
            return result.add(Finding(rule: .versionNote, severity: .warning, message: message, fix: fix))
        }
        for node in selectedServers {
            let subjects = [KubernetesComponentSetting.emulatedVersion, nodeName(node)]
            result.add(
                DrainObstacle(node: node, rule: .versionNote, subjects: subjects, message: message, fix: fix)
            )
        }
    }

    /// The name of the `--emulated-version` flag without the leading dashes, as the kubeadm configuration writes it.
    private static let emulationKey = String(KubernetesComponentSetting.emulatedVersion.dropFirst(2))

    private func blocksNodes(_ concern: UpgradeIssue) -> Bool {
        concern.severity == .blocking && !blocksOnlyAfterTrial(concern)
    }

    private func blocksOnlyAfterTrial(_ concern: UpgradeIssue) -> Bool {
        concern.severity == .blocking && context.request.trialPhase?.kind == .trial && concern.isOutsideTrial
    }

    /// Returns the minor version of the kubelet or of the API server on the node, whichever is older.
    private func oldestMinor(on index: Int) -> Int? {
        let node = cluster.nodes[index]
        let server = context.indexed.servesAPI(index) ? cluster.apiVersion(on: node)?.minor : nil
        return [node.kubeletVersion?.minor, server].compactMap(\.self).min()
    }

    /// Adds findings for a problem that a Kubernetes release causes. A serious problem blocks the `affected` nodes.
    ///
    /// - Parameter isShared: If true, the advice suggests one `--waive` for all nodes, not one for each node.
    private func report(
        _ concern: UpgradeIssue,
        on affected: [Int],
        isShared: Bool,
        into result: inout PreflightCheckResult
    ) {
        let fact = concern.change
        let rule = Finding.Rule(fact)
        // Mark the node names as separate parts of the message. The output can then group findings that differ only in
        // the node name.
        var message = LocalizableMessage(
            stored: concern.message,
            naming: fact.affectsAllEtcdMembers ? [] : affected.map(nodeName)
        )
        // A problem that the user accepted for a `--trial` upgrade stays accepted when that upgrade is confirmed.
        let isWaived = affected.allSatisfy {
            context.waivers.matchingWaiver(for: rule, [fact.dashedName, nodeName($0)]) != nil
        }
        if !affected.isEmpty, blocksNodes(concern) || blocksOnlyAfterTrial(concern) && isWaived {
            for node in affected {
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: rule,
                        subjects: isShared ? [fact.dashedName, nodeName(node)] : [nodeName(node), fact.dashedName],
                        fact: KubernetesBreakingChangeID(fact),
                        message: message,
                        fix: concern.fix
                    )
                )
            }
            return
        }
        if blocksOnlyAfterTrial(concern) {
            message += "; this does not block the trial upgrade, but `run --finish-upgrade` will require a fix "
            message += "or a \(rule.rawValue) waiver for \(fact.dashedName)"
        }
        result.add(
            Finding(
                rule: rule,
                severity: concern.severity == .info ? .note : .warning,
                node: fact.affectsNodes ? affected.first.map(nodeName) : nil,
                fact: KubernetesBreakingChangeID(fact),
                message: message,
                fix: concern.fix
            )
        )
    }

    /// - Parameter hasDetails: true if another warning already tells what changes in one of these programs.
    private func packagedProgramFindings(hasDetails: Bool) -> [Finding] {
        let programs: String = cluster.upgradeCheckData.packagedPrograms.sorted().joined(separator: ", ")
        guard !programs.isEmpty, let name = cluster.nodes.first?.kubeletVersion?.distribution?.name else { return [] }
        return [
            Finding(
                rule: .addOn,
                severity: hasDetails ? .note : .warning,
                message: "upgrading the first \(name) server also upgrades its bundled components: \(programs)",
                fix: """
                    check the release notes for the new component versions, and confirm that your config is compatible
                    """
            )
        ]
    }

    /// The runtimes that have one minor for each minor of Kubernetes, by the prefix that a Node reports.
    private static let runtimesFollowingKubernetes = [(prefix: "cri-o://", name: "CRI-O")]

    private func runtimesLeftBehind(by target: Version) -> [Finding] {
        Self.runtimesFollowingKubernetes.compactMap { prefix, name in
            let reported = nodes.map { cluster.nodes[$0].containerRuntime }.filter { $0.hasPrefix(prefix) }
            guard let oldest = reported.compactMap({ Version($0.dropFirst(prefix.count)) }).min(),
                target.hasLaterMinor(than: oldest)
            else { return nil }
            return Finding(
                rule: .addOn,
                severity: .warning,
                message: "the container runtime \(name) \(oldest) supports only the matching Kubernetes minor version",
                fix: "add a playbook step that upgrades the runtime with each minor version"
            )
        }
    }

    private func checkAddOns(
        _ target: Version,
        isManaged: Bool,
        changesMinor: Bool,
        into result: inout PreflightCheckResult
    ) {
        let check = AddOnCompatibilityCheck(cluster, isManaged: isManaged)
        for old in check.tooOld(for: target.minor) {
            result.add(
                Finding(
                    rule: .addOn,
                    severity: .warning,
                    message: LocalizableMessage(old.message),
                    fix: LocalizableMessage(old.fix)
                )
            )
        }
        guard changesMinor else { return }
        for missed in check.missedChecks(for: target.minor) { result.add(Finding(missed)) }
        let fix: LocalizableMessage = "check the compatibility of other add-ons manually"
        result.add(Finding(rule: .addOn, severity: .note, message: LocalizableMessage(check.summary), fix: fix))
    }

    private func missedChecks(_ target: Version, changesMinor: Bool) -> [UpgradeCheckSkippedWarning] {
        var missed = cluster.upgradeCheckData.missedChecks
        if changesMinor, let beyond = KubernetesBreakingChangeTable.kubernetes.missedCheck(for: target.minor) {
            missed.append(beyond)
        }
        if changesMinor, let gates = KubernetesBreakingChangeTable.kubernetes.missedCheckOfGates(in: cluster) {
            missed.append(gates)
        }
        for (node, reason) in cluster.upgradeCheckData.unreadNodes.sorted(by: { $0.key < $1.key }) {
            let check: LocalizableMessage = "the kubelet's arguments on \(node)"
            missed.append(
                UpgradeCheckSkippedWarning(
                    check,
                    because: "\(reason)",
                    fix: "make sure SSH and sudo work on that node, then plan again"
                )
            )
        }
        return missed
    }
}

extension PlanRequest {
    /// The Kubernetes version after the upgrade. For the test phase of a reversible upgrade, this is the version under
    /// test.
    fileprivate var targetRelease: Version? { targetVersion ?? (trialPhase?.kind == .trial ? trialPhase?.to : nil) }
}

extension Finding.Rule {
    /// Chooses the finding rule for a change in a Kubernetes release. The user also names this rule to accept the
    /// finding.
    package init(_ fact: KubernetesBreakingChange) {
        self =
            switch fact.kind {
            case .api: .removedAPI
            case .volume: .removedVolume
            default: .versionNote
            }
    }
}
