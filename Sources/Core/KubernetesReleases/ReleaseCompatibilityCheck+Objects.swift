import ClusterModel

/// Checks API objects and API clients against the changes of Kubernetes releases.
extension ReleaseCompatibilityCheck {
    /// Finds the upgrade's problems for API objects and clients, such as removed API versions.
    ///
    /// - Parameters:
    ///   - old: the API server's current minor version.
    ///   - kubelets: the minor version of the oldest selected kubelet.
    ///   - new: the target minor version.
    package func objectIssues(from old: Int?, kubelets: Int?, to new: Int) -> [UpgradeIssue] {
        writtenAPIIssues(from: old, to: new) + requestedAPIIssues(from: old, to: new) + volumeIssues(kubelets, new)
            + usageIssues(old, new)
    }

    /// Finds objects that a client has written with an API version that the upgrade removes. That client will fail
    /// afterwards.
    private func writtenAPIIssues(from old: Int?, to new: Int) -> [UpgradeIssue] {
        cluster.upgradeCheckData.objectsByRemovedAPI.sorted { "\($0.key)" < "\($1.key)" }.flatMap {
            api,
            objects -> [UpgradeIssue] in
            guard let fact = table.removal(of: api), fact.isCrossed(from: old, to: new) else { return [] }
            let fix =
                fact.stored == true
                ? nil
                : fact.successor.map {
                    "before the upgrade, migrate the manifests and clients that use this API to \($0)"
                }
            return objects.sorted().map { object in
                var issue = UpgradeIssue(fact, object, effect: "", fix: fix)
                issue.message =
                    """
                    the object \(object) was last written through \(api), which Kubernetes 1.\(fact.minor) no longer \
                    serves
                    """
                    + (fact.stored == true ? ", so it will become unreadable" : "")
                return issue
            }
        }
    }

    /// Finds removed APIs that clients still request. The API server counts these requests, but does not name the
    /// client.
    private func requestedAPIIssues(from old: Int?, to new: Int) -> [UpgradeIssue] {
        cluster.upgradeCheckData.deprecatedAPIs.compactMap { api in
            guard let removal = Version(api.removedIn) else { return nil }
            var fact = KubernetesBreakingChange(api: api.name, minor: removal.minor)
            guard fact.isCrossed(from: old, to: new) else { return nil }
            fact = table.facts.first { $0.kind == .api && $0.removes(api.name) } ?? fact
            var issue = UpgradeIssue(
                fact,
                api.name,
                effect: "",
                severity: .warning,
                fix:
                    "find the client in the audit log (annotation k8s.io/deprecated) and update it before the "
                    + "upgrade; no action is needed if the client is a built-in controller"
            )
            issue.message =
                "a client uses \(api.name), which Kubernetes \(api.removedIn) no longer serves"
            return issue
        }
    }

    /// Finds volume types that the new kubelet cannot mount. A volume type that was migrated to a CSI driver still
    /// works on nodes that have that driver.
    private func volumeIssues(_ old: Int?, _ new: Int) -> [UpgradeIssue] {
        cluster.upgradeCheckData.objectsByRemovedFeature.sorted { $0.key < $1.key }.flatMap {
            kind,
            objects -> [UpgradeIssue] in
            guard let fact = table.removals(ofVolume: kind).first(where: { $0.isCrossed(from: old, to: new) }) else {
                return []
            }
            let driver = fact.isMigration ? fact.successor : nil
            // A snapshot without CSINode objects does not show which CSI drivers the nodes have, so skip the check.
            if driver != nil, cluster.missingKinds.contains(.volumeLimits) { return [] }
            let without = driver.map { driver in
                cluster.nodes.filter { !$0.isVirtual && cluster.volumeLimits[$0.name]?[driver] == nil }.map(\.name)
            }
            if let without, without.isEmpty { return [] }
            return objects.sorted().map { object in
                var issue = UpgradeIssue(fact, object, effect: "", severity: .warning)
                issue.message =
                    "\(object) uses volume type \(kind), which Kubernetes 1.\(fact.minor) cannot mount"
                if let driver, let without {
                    issue.message +=
                        " without the driver \(driver), which is missing on \(without.joined(separator: ", "))"
                }
                return issue
            }
        }
    }

    private func usageIssues(_ old: Int?, _ new: Int) -> [UpgradeIssue] {
        table.objectChanges.filter { $0.isCrossed(from: old, to: new) && (mayBeKubeadm || $0.component != "kubeadm") }
            .flatMap { fact -> [UpgradeIssue] in
                guard let when = fact.when else { return [] }
                let effect = fact.effect ?? ""
                if let usage = when.pods {
                    return pods(usage).map { UpgradeIssue(fact, $0, effect: effect) }
                }
                if let name = when.addOn {
                    return runs(name, shippedBy: fact.component)
                        ? [UpgradeIssue(fact, "\(name) is running", effect: effect)] : []
                }
                guard let kind = when.objects else {
                    return [UpgradeIssue(fact, "kubeadm clusters", effect: effect)]
                }
                let written = cluster.upgradeCheckData.objectsByRemovedAPI.filter { "\($0.key)".hasSuffix(kind) }.values
                    .joined()
                return Set(written).union(cluster.upgradeCheckData.objectsByRemovedFeature[kind] ?? []).sorted()
                    .map { UpgradeIssue(fact, $0, effect: effect) }
            }
    }

    private func runs(_ addOn: String, shippedBy distribution: String?) -> Bool {
        cluster.upgradeCheckData.addOns.contains { $0.name == addOn && $0.shippedBy == distribution }
            && cluster.nodes.contains { $0.kubeletVersion?.distribution?.key == distribution }
    }

    private func pods(_ usage: DeprecatedPodFeature) -> [String] {
        switch usage {
        case .selectsMaster:
            let users = podNames { pod in
                let keys = pod.nodeAffinity.flatMap(\.matchExpressions).map(\.key) + pod.nodeSelector.keys
                return keys.contains(Self.master)
            }
            // Custom resources select nodes too, and Evenkeel does not read them. So to find no user is no proof.
            guard cluster.nodes.contains(where: { $0.labels[Self.master] != nil }) else { return users }
            return users + ["objects or tools may select nodes by the label \(Self.master)"]
        case .toleratesOnlyMaster:
            return podNames { pod in
                guard pod.node.map(servers.contains) == true, !pod.isMirror else { return false }
                let keys = pod.tolerations.map(\.key)
                return keys.contains(Self.master) && !keys.contains(Self.controlPlane) && !keys.contains(nil)
            }
        case .usesPullSecretOfAnother:
            let images = cluster.imagesWithPullSecret
            return images.isEmpty ? [] : podNames { !$0.imagesUsedWithoutPullSecret(among: images).isEmpty }
        case .hasSeccompAnnotations, .isStaticWithSeccompAnnotations, .isStaticWithReferences:
            return (cluster.upgradeCheckData.objectsByRemovedFeature[usage.rawValue] ?? []).sorted()
        }
    }

    private func podNames(_ matches: (Pod) -> Bool) -> [String] {
        cluster.pods.compactMap { pod in !pod.isFinished && matches(pod) ? "pod \(pod.id)" : nil }
    }

    private static let master = "node-role.kubernetes.io/master"
    private static let controlPlane = "node-role.kubernetes.io/control-plane"
}

extension KubernetesBreakingChange {
    /// True if the volume type was migrated to a CSI driver, which is required from this release on.
    fileprivate var isMigration: Bool { when?.driver == true }

    /// Whether this change removes the given resource, such as `policy/v1beta1 poddisruptionbudgets`.
    fileprivate func removes(_ resource: String) -> Bool {
        let words = resource.split(separator: " ")
        guard words.count == 2 else { return false }
        let kind = name.split(separator: "/").last?.lowercased() ?? ""
        return name.hasPrefix("\(words[0])/") && words[1].hasPrefix(kind.dropLast())
    }
}
