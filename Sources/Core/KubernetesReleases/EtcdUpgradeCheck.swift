package import ClusterModel

/// Finds the members of etcd that are too old for the etcd which an upgrade brings.
package struct EtcdUpgradeCheck: Sendable {
    private struct Member {
        /// In a plan through several minors, this is the version that the earlier minors leave behind.
        var etcd: Version
        var release: Version?
        /// False if only the release tells the version.
        var hasPod: Bool
    }

    /// Control-plane machines without a Node, as in k0s, are checked as one member with this name.
    private static let controllers = "the control plane"

    private let changes: [KubernetesBreakingChange]
    private let mayBeKubeadm: Bool
    private var members: [String: Member] = [:]

    init(_ cluster: Cluster, hasServerNodes: Bool, mayBeKubeadm: Bool, table: KubernetesBreakingChangeTable) {
        (changes, self.mayBeKubeadm) = (table.etcdMemberChanges, mayBeKubeadm)
        let planned = cluster.upgradeCheckData.simulatedMinorsByNode
        for (name, present) in cluster.etcdVersions {
            let brought = planned[name, default: []].compactMap(table.etcdMinor).filter {
                $0.hasLaterMinor(than: present)
            }
            members[name] = Member(
                etcd: brought.max() ?? present,
                release: cluster.node(name)?.kubeletVersion,
                hasPod: true
            )
        }
        let releases = cluster.nodes.compactMap(\.kubeletVersion).filter { $0.distribution != nil }
        // Finding the members scans all pods, which other clusters are spared.
        guard let newest = releases.max() else { return }
        for name in cluster.controlPlane.members.keys where members[name] == nil || planned[name] != nil {
            add(name, running: cluster.node(name)?.kubeletVersion)
        }
        if !hasServerNodes {
            add(Self.controllers, running: max(newest, cluster.serverVersion ?? newest).keepingDistribution(newest))
        }
    }

    private mutating func add(_ name: String, running release: Version?) {
        guard let release, let etcd = DistributionEtcd(of: release) else { return }
        // A planned step without a patch number will get the newest patch.
        let version = release.patch == nil ? etcd.newest ?? etcd.oldest : etcd.oldest
        members[name] = Member(etcd: version, release: release, hasPod: false)
    }

    func issues(of name: String, from old: Int?, to target: Version) -> [UpgradeIssue] {
        changes.filter { isTooOld(name, for: $0) && brings($0, to: name, from: old, to: target) == true }
            .map { issue($0, ofMembers: [name], to: target) }
    }

    /// The issues of control-plane machines without a Node.
    package func issuesOfControllers(to target: Version) -> [UpgradeIssue] {
        issues(of: Self.controllers, from: members[Self.controllers]?.release?.minor, to: target)
    }

    /// Nil unless a member is too old for the next minor of etcd, and nothing tells whether the target has that minor.
    package func missedCheck(for target: Version) -> UpgradeCheckSkippedWarning? {
        let open = changes.first { change in
            members.contains { name, member in
                isTooOld(name, for: change) && change.when?.member.flatMap { Version($0) }?.minor == member.etcd.minor
                    && brings(change, to: name, from: member.release?.minor, to: target) == nil
            }
        }
        guard let needed = open?.when?.member else { return nil }
        return UpgradeCheckSkippedWarning(
            "the etcd upgrade",
            because: "this version of Evenkeel does not know which etcd version \(target) ships",
            fix: """
                check the release notes; if etcd moves to a new minor version, all members must first run etcd \
                \(needed) or later
                """
        )
    }

    /// Creates one issue for all these members.
    package func issue(
        _ change: KubernetesBreakingChange,
        ofMembers names: [String],
        to target: Version
    ) -> UpgradeIssue {
        let (found, needed) = (names.compactMap { members[$0] }, change.when?.member ?? "")
        let havePods = found.allSatisfy(\.hasPod)
        let versions = Set(found.compactMap { havePods ? $0.etcd : $0.release }).sorted().map { "\($0)" }.joined(
            separator: " and "
        )
        let what = havePods ? "etcd \(versions)" : "\(versions), which bundles an etcd older than \(needed)"
        let subject = "\(names.joined(separator: ", ")) \(names.count == 1 ? "runs" : "run") \(what)"
        var result = UpgradeIssue(change, subject, effect: change.effect ?? "")
        if target.minor < change.minor {
            let etcd = DistributionEtcd(of: target.keepingDistribution(found.first?.release))
            let doubt = etcd?.oldest.minor == etcd?.newest?.minor ? "" : "it is possible that "
            result.message = "\(subject): with \(target), \(doubt)\(change.effect ?? "")"
        }
        if let distribution = found.first?.release?.distribution, let limit = Version(needed),
            let releases = DistributionEtcd.releases(of: distribution, reaching: limit)
        {
            result.fix =
                """
                first upgrade the servers to a release in the range \(releases), which bundles a recent enough etcd
                """
        } else if mayBeKubeadm, let own = change.withKubeadm {
            result.fix = "\(LocalizableMessage(own.remedy)): \(command: LocalizableMessage(own.command))"
        }
        return result
    }

    /// False once a member runs the next minor: blocking the others would leave that upgrade half done.
    private func isTooOld(_ name: String, for change: KubernetesBreakingChange) -> Bool {
        guard let member = members[name], let limit = change.when?.member.flatMap({ Version($0) }) else { return false }
        // A release tells only the oldest etcd that it might have, which is too little for a mere warning.
        guard member.hasPod || change.severity == .blocking else { return false }
        return member.etcd < limit && !members.values.contains { $0.etcd.hasLaterMinor(than: limit) }
    }

    /// Whether the upgrade gives the member the etcd that the change is about. Nil if that is unknown.
    private func brings(
        _ change: KubernetesBreakingChange,
        to name: String,
        from old: Int?,
        to target: Version
    ) -> Bool? {
        guard target.minor < change.minor, let limit = change.when?.member.flatMap({ Version($0) }),
            let etcd = DistributionEtcd(of: target.keepingDistribution(members[name]?.release))
        else { return change.isCrossed(from: old, to: target.minor) }
        if etcd.oldest.hasLaterMinor(than: limit) { return true }
        guard let isPossible = etcd.newest?.hasLaterMinor(than: limit) else { return nil }
        return isPossible && target.patch == nil ? nil : isPossible
    }
}
