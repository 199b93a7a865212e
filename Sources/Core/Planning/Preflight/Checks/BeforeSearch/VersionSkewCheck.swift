import ClusterModel
import PlanModel

/// Enforces the version skew policy of Kubernetes: <https://kubernetes.io/releases/version-skew-policy/>.
///
/// If the pod of an API server shows no version, the check assumes the version of the kubelet on the same node.
struct VersionSkewCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard let target = context.request.targetVersion else { return result }
        let servers = nodes.filter(context.indexed.servesAPI)
        checkVirtualNodes(target, into: &result)
        for node in nodes { checkCurrentVersion(of: node, target, into: &result) }
        checkEmulatedVersion(target, into: &result)
        if !servers.isEmpty {
            checkServerSkew(servers, target, into: &result)
            checkOldKubelets(servers, target, into: &result)
        }
        checkWorkers(servers, target, into: &result)
        return result
    }

    /// Blocks a node whose version is unknown, belongs to another distribution, or is newer than the target.
    private func checkCurrentVersion(of node: Int, _ target: Version, into result: inout PreflightCheckResult) {
        guard let version = cluster.nodes[node].kubeletVersion else {
            result.add(
                DrainObstacle(
                    node: node,
                    rule: .versionSkew,
                    message: "\(nodeName(node)) does not report its kubelet version",
                    fix: "check the kubelet on \(nodeName(node))"
                )
            )
            return
        }
        if let other = target.distribution, version.conflictsWithDistribution(of: target) {
            let alternative: LocalizableMessage =
                version.distribution.map { ", or specify a release of \($0.name)" } ?? ""
            result.add(
                DrainObstacle(
                    node: node,
                    rule: .versionSkew,
                    message: "\(nodeName(node)) runs \(version), but \(target) is a release of \(other.name)",
                    fix: "remove \(target.suffix) from the version\(alternative)"
                )
            )
            return
        }
        let server = cluster.effectiveServerVersions[nodeName(node)] ?? cluster.serverVersion
        if context.indexed.servesAPI(node), let server, server.hasLaterMinor(than: target) {
            result.add(
                DrainObstacle(
                    node: node,
                    rule: .versionSkew,
                    message:
                        "the API server on \(nodeName(node)) runs \(server), which is newer than \(target); API "
                        + "server downgrades are not supported",
                    fix: "choose \(server.major).\(server.minor) or newer"
                )
            )
        }
        if target < version, !version.satisfies(target) {
            result.add(
                DrainObstacle(
                    node: node,
                    rule: .versionSkew,
                    message:
                        "\(nodeName(node)) runs \(version), which is newer than \(target); kubelet downgrades are not supported",
                    fix: "choose \(version) or newer, or skip \(nodeName(node))"
                )
            )
        }
    }

    /// Warns about virtual nodes, such as Fargate nodes, that will stay on an older minor version. They are upgraded
    /// only when their pod is recreated.
    private func checkVirtualNodes(_ target: Version, into result: inout PreflightCheckResult) {
        for node in cluster.nodes where node.isVirtual {
            guard let version = node.kubeletVersion, target.hasLaterMinor(than: version) else { continue }
            result.add(
                Finding(
                    rule: .versionSkew,
                    severity: .warning,
                    node: node.name,
                    message:
                        "\(node.name) stays at \(version), because a virtual node is upgraded only when its pod is recreated",
                    fix: "after the upgrade, use `kubectl rollout restart` on the workload that runs the virtual node"
                )
            )
        }
    }

    /// Blocks the upgrade if the target version is newer than the API server's `--emulated-version`. A kubelet must not
    /// be newer than the emulated version.
    private func checkEmulatedVersion(_ target: Version, into result: inout PreflightCheckResult) {
        // Skip the check when a reversible upgrade is confirmed, because the playbook then removes `--emulated-version`
        // itself.
        if context.request.trialPhase?.kind == .confirm { return }
        guard let emulated = cluster.emulatedVersion, target.hasLaterMinor(than: emulated) else { return }
        for node in nodes {
            result.add(
                DrainObstacle(
                    node: node,
                    rule: .versionSkew,
                    message: "\(nodeName(node)) cannot be upgraded to \(target): the API server emulates \(emulated) "
                        + "(--emulated-version), and a kubelet must not be newer than that version",
                    fix: "finish the API server upgrade first: remove its --emulated-version flag"
                )
            )
        }
    }

    /// Blocks the upgrade of the API server nodes if they would skip a minor version. API servers may differ by one
    /// minor version at most.
    private func checkServerSkew(_ servers: [Int], _ target: Version, into result: inout PreflightCheckResult) {
        for member in cluster.nodes.indices where context.indexed.servesAPI(member) {
            guard let version = cluster.apiVersion(on: cluster.nodes[member]) else {
                for node in servers where node != member {
                    result.add(
                        DrainObstacle(
                            node: node,
                            rule: .versionSkew,
                            message: "control-plane node \(nodeName(member)) does not report its version",
                            fix: "check the kubelet on \(nodeName(member))"
                        )
                    )
                }
                continue
            }
            let ahead = target.minorsAhead(of: version)
            if let ahead, ahead <= 1 { continue }
            let distance: LocalizableMessage = ahead.map { "\($0) minor versions ahead" } ?? "a different major version"
            for node in servers {
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: .versionSkew,
                        message:
                            "control-plane node \(nodeName(member)) runs \(version), and the target \(target) is "
                            + "\(distance); the control plane cannot skip minor versions",
                        fix: "upgrade to \(version.major).\(version.minor + 1) first"
                    )
                )
            }
        }
    }

    /// Finds kubelets that would be too old for the upgraded API servers, also on nodes that are not part of the plan.
    /// A patch upgrade is not checked, because it does not increase the version skew.
    private func checkOldKubelets(_ servers: [Int], _ target: Version, into result: inout PreflightCheckResult) {
        let upgradedServers = servers.filter { node in
            cluster.apiVersion(on: cluster.nodes[node]).map(target.hasLaterMinor) ?? true
        }
        if upgradedServers.isEmpty { return }
        let newest = (serverVersions(except: []) + [target]).max() ?? target
        var firstTooOld: (node: Int, version: Version?)?
        for node in cluster.nodes.indices where !context.indexed.servesAPI(node) && !cluster.nodes[node].isVirtual {
            let version = cluster.nodes[node].kubeletVersion
            if let version, let behind = newest.minorsAhead(of: version), behind <= allowedLag(newest) {
                continue
            }
            if !cluster.nodes[node].ready {
                result.add(warning(forOldNotReadyNode: node, newest))
                continue
            }
            if firstTooOld == nil { firstTooOld = (node, version) }
            if let version, nodes.contains(node) { result.add(obstacle(forOldNode: node, version, newest)) }
        }
        guard let firstTooOld else { return }
        let worker = nodeName(firstTooOld.node)
        let lag: LocalizableMessage =
            firstTooOld.version.map { "\(worker) runs \($0), which is too far behind \(newest)" }
            ?? "\(worker) does not report its kubelet version"
        for node in upgradedServers {
            result.add(
                DrainObstacle(
                    node: node,
                    rule: .versionSkew,
                    message: "\(nodeName(node)) cannot be upgraded to \(target) yet: \(lag)",
                    fix: "make sure that all workers run kubelet \(oldestAllowed(newest)) or newer, then plan again"
                )
            )
        }
    }

    /// Creates the warning for a NotReady node whose kubelet will be too old for the API servers. Such a node does not
    /// block the upgrade, because its kubelet might never run again.
    private func warning(forOldNotReadyNode node: Int, _ newest: Version) -> Finding {
        let version: LocalizableMessage =
            cluster.nodes[node].kubeletVersion.map { "its kubelet (\($0))" } ?? "its kubelet"
        return Finding(
            rule: .versionSkew,
            severity: .warning,
            node: nodeName(node),
            message: "\(nodeName(node)) is not Ready, and \(version) will be too old for an API server at \(newest)",
            fix:
                "if the machine is gone, run `kubectl delete node \(nodeName(node))`; otherwise upgrade it before it rejoins"
        )
    }

    private func obstacle(forOldNode node: Int, _ version: Version, _ newest: Version) -> DrainObstacle {
        let behind: LocalizableMessage =
            newest.minorsAhead(of: version).map { "\($0) minor versions" } ?? "a major version"
        return DrainObstacle(
            node: node,
            rule: .versionSkew,
            message:
                "\(nodeName(node)) runs \(version), which would be \(behind) behind an API server at \(newest); the "
                + "maximum supported skew is \(allowedLag(newest))",
            fix: "upgrade \(nodeName(node)) to \(oldestAllowed(newest)) or newer before the control plane"
        )
    }

    /// Blocks the workers if their kubelets would become newer than the oldest API server. Assumes that the API server
    /// nodes in `servers` are upgraded before the workers.
    private func checkWorkers(_ servers: [Int], _ target: Version, into result: inout PreflightCheckResult) {
        let raisesServers = !servers.isEmpty || context.request.upgradesControllers
        let oldest = (serverVersions(except: Set(servers)) + (raisesServers ? [target] : [])).min()
        // If no API server version is known, assume that the API server is at least as new as the newest kubelet.
        let known = oldest ?? cluster.nodes.compactMap(\.kubeletVersion).max()
        if let known, !target.hasLaterMinor(than: known) { return }
        let why: LocalizableMessage =
            oldest.map { "an API server runs \($0)" } ?? "the API server version is unknown"
        for node in nodes where !context.indexed.servesAPI(node) {
            result.add(
                DrainObstacle(
                    node: node,
                    rule: .versionSkew,
                    message:
                        """
                        \(nodeName(node)) cannot be upgraded to \(target): \(why), and a kubelet must not be newer \
                        than the API server
                        """,
                    fix: serverUpgradeFix(target, isKnown: oldest != nil)
                )
            )
        }
    }

    private func serverUpgradeFix(_ target: Version, isKnown: Bool) -> LocalizableMessage {
        let toMinor: LocalizableMessage = "to \(target.major).\(target.minor) first"
        if !isKnown {
            return "specify the API server version with --server-version, or add the output of `kubectl version -o "
                + "json` to --snapshot"
        }
        let hasControllers = context.request.allMachines.contains { $0.role == .controller }
        if context.indexed.controlPlane.servers.isEmpty, hasControllers || context.upgradeRules.hasExternalControllers {
            return
                "upgrade the control-plane machines \(toMinor), or list them under `machines` in the config and use a "
                + "playbook with steps for the `controller` role"
        }
        if context.indexed.controlPlane.servers.isEmpty { return "upgrade the managed control plane \(toMinor)" }
        return "upgrade the control plane \(toMinor), or include the control-plane nodes in the plan"
    }

    /// Returns the versions of the API servers that are not in `upgraded`. Also returns `cluster.serverVersion` if the
    /// plan upgrades no API server.
    private func serverVersions(except upgraded: Set<Int>) -> [Version] {
        let members = cluster.nodes.indices.filter { context.indexed.servesAPI($0) && !upgraded.contains($0) }
        let reported = upgraded.isEmpty && !context.request.upgradesControllers ? cluster.serverVersion : nil
        return members.compactMap { cluster.apiVersion(on: cluster.nodes[$0]) } + (reported.map { [$0] } ?? [])
    }

    private func allowedLag(_ server: Version) -> Int { context.upgradeRules.allowedLag(ofServer: server.minor) }

    /// Returns the oldest minor version that a kubelet may have with this API server.
    private func oldestAllowed(_ server: Version) -> LocalizableMessage {
        "\(server.major).\(max(0, server.minor - allowedLag(server)))"
    }
}
