import ClusterModel

/// What releases hold against objects, and against those who write them.
extension ReleaseCheck {
    /// - Parameters:
    ///   - old: the minor that the API server has before; nil where nobody states it.
    ///   - kubelets: the oldest minor of the nodes that take part; nil where nobody states one.
    ///   - new: the minor that the cluster gets.
    package func concernsOfObjects(from old: Int?, kubelets: Int?, to new: Int) -> [UpgradeIssue] {
        writtenAPIs(old, new) + requestedAPIs(old, new) + volumes(kubelets, new) + habits(old, new)
    }

    /// Who writes in such a version fails once it is gone. Objects that are there are converted, unless no served version can
    /// read them.
    private func writtenAPIs(_ old: Int?, _ new: Int) -> [UpgradeIssue] {
        cluster.evidence.writtenAPIs.sorted { "\($0.key)" < "\($1.key)" }.flatMap { api, objects -> [UpgradeIssue] in
            guard let fact = table.removal(of: api), fact.isCrossed(from: old, to: new) else { return [] }
            let fix =
                fact.stored == true
                ? nil
                : fact.successor.map { "change the manifests and clients that use it to \($0) before the upgrade" }
            return objects.sorted().map { object in
                var concern = UpgradeIssue(fact, object, effect: "", fix: fix)
                concern.message =
                    "\(object) was written as \(api), which Kubernetes 1.\(fact.minor) does not serve any more"
                    + (fact.stored == true ? ": the object becomes unreadable" : "")
                return concern
            }
        }
    }

    /// The server counts who asks, but not who it was.
    private func requestedAPIs(_ old: Int?, _ new: Int) -> [UpgradeIssue] {
        cluster.evidence.deprecatedAPIs.compactMap { api in
            guard let removal = Version(api.removedIn) else { return nil }
            var fact = ReleaseChange(api: api.name, minor: removal.minor)
            guard fact.isCrossed(from: old, to: new) else { return nil }
            fact = table.facts.first { $0.kind == .api && $0.names(api.name) } ?? fact
            var concern = UpgradeIssue(
                fact,
                api.name,
                effect: "",
                weight: .warns,
                fix:
                    "find the client in the audit log (annotation k8s.io/deprecated) and update it before the upgrade; "
                    + "Kubernetes' own controllers are updated with it"
            )
            concern.message =
                "somebody uses \(api.name), which Kubernetes \(api.removedIn) does not serve any more"
            return concern
        }
    }

    /// A kubelet that does not know a volume does not start the pods that have it. Of others a driver takes care, on nodes that
    /// have it.
    private func volumes(_ old: Int?, _ new: Int) -> [UpgradeIssue] {
        cluster.evidence.uses.sorted { $0.key < $1.key }.flatMap { kind, objects -> [UpgradeIssue] in
            guard let fact = table.removals(ofVolume: kind).first(where: { $0.isCrossed(from: old, to: new) }) else {
                return []
            }
            let driver = fact.isMigration ? fact.successor : nil
            // A source without CSINodes tells of no driver at all.
            if driver != nil, cluster.missingKinds.contains(.volumeLimits) { return [] }
            let without = driver.map { driver in
                cluster.nodes.filter { !$0.isVirtual && cluster.volumeLimits[$0.name]?[driver] == nil }.map(\.name)
            }
            if let without, without.isEmpty { return [] }
            return objects.sorted().map { object in
                var concern = UpgradeIssue(fact, object, effect: "", weight: .warns)
                concern.message =
                    "\(object) uses the volume type \(kind), which Kubernetes 1.\(fact.minor) does not mount"
                if let driver, let without {
                    concern.message +=
                        " without the driver \(driver), which is missing on \(without.joined(separator: ", "))"
                }
                return concern
            }
        }
    }

    private func habits(_ old: Int?, _ new: Int) -> [UpgradeIssue] {
        table.ofObjects.filter { $0.isCrossed(from: old, to: new) && (mayBeOfKubeadm || $0.component != "kubeadm") }
            .flatMap { fact -> [UpgradeIssue] in
                guard let when = fact.when else { return [] }
                let effect = fact.effect ?? ""
                if let habit = when.pods {
                    return pods(habit).map { UpgradeIssue(fact, $0, effect: effect) }
                }
                if let name = when.addOn {
                    return runs(name, shippedBy: fact.component)
                        ? [UpgradeIssue(fact, "\(name) runs", effect: effect)] : []
                }
                guard let kind = when.objects else {
                    return [UpgradeIssue(fact, "clusters of kubeadm", effect: effect)]
                }
                let written = cluster.evidence.writtenAPIs.filter { "\($0.key)".hasSuffix(kind) }.values.joined()
                return Set(written).union(cluster.evidence.uses[kind] ?? []).sorted()
                    .map { UpgradeIssue(fact, $0, effect: effect) }
            }
    }

    private func runs(_ addOn: String, shippedBy distribution: String?) -> Bool {
        cluster.evidence.addOns.contains { $0.name == addOn && $0.shippedBy == distribution }
            && cluster.nodes.contains { $0.kubeletVersion?.distribution?.key == distribution }
    }

    private func pods(_ habit: DeprecatedPodUsage) -> [String] {
        switch habit {
        case .selectsMaster:
            return names { pod in
                let keys = pod.nodeAffinity.flatMap(\.matchExpressions).map(\.key) + pod.nodeSelector.keys
                return keys.contains(Self.master)
            }
        case .toleratesOnlyMaster:
            return names { pod in
                guard pod.node.map(servers.contains) == true, !pod.isMirror else { return false }
                let keys = pod.tolerations.map(\.key)
                return keys.contains(Self.master) && !keys.contains(Self.controlPlane) && !keys.contains(nil)
            }
        case .hasSeccompAnnotations, .isStaticWithSeccompAnnotations, .isStaticWithReferences:
            return (cluster.evidence.uses[habit.rawValue] ?? []).sorted()
        }
    }

    private func names(_ isMeant: (Pod) -> Bool) -> [String] {
        cluster.pods.compactMap { pod in !pod.isFinished && isMeant(pod) ? "pod \(pod.id)" : nil }
    }

    private static let master = "node-role.kubernetes.io/master"
    private static let controlPlane = "node-role.kubernetes.io/control-plane"
}

extension ReleaseChange {
    /// A driver has taken the volumes over, and mounts them alone from this release on.
    fileprivate var isMigration: Bool { when?.driver == true }

    /// Whether it takes away what the API server calls `policy/v1beta1 poddisruptionbudgets`.
    fileprivate func names(_ resource: String) -> Bool {
        let words = resource.split(separator: " ")
        guard words.count == 2 else { return false }
        let kind = name.split(separator: "/").last?.lowercased() ?? ""
        return name.hasPrefix("\(words[0])/") && words[1].hasPrefix(kind.dropLast())
    }
}
