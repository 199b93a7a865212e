import CEmbeddedFiles
package import ClusterModel
import EmbeddedTables

/// The changes of all Kubernetes releases, indexed by the argument or object that they affect.
package struct KubernetesBreakingChangeTable: Sendable {
    package let facts: [KubernetesBreakingChange]
    /// The breaking changes, keyed by the name of a component's argument. Settings in configuration files use the end
    /// of their key path as the name.
    private let arguments: [String: [KubernetesBreakingChange]]
    private let gates: [String: [KubernetesBreakingChange]]
    private let apis: [GroupVersionKind: KubernetesBreakingChange]
    /// The release changes about a folder (`when.under`). They affect every argument that points into that folder.
    private let paths: [KubernetesBreakingChange]
    /// The release changes that remove a volume type, by volume type. Each list starts with the oldest minor version.
    private let volumes: [String: [KubernetesBreakingChange]]
    /// The release changes in which kubeadm removes an obsolete argument. kubeadm does so only in the upgrade to that
    /// one release.
    let kubeadmCleanups: [KubernetesBreakingChange]
    /// The release changes that affect a node itself, for example because of its kernel or container runtime.
    package let nodeChanges: [KubernetesBreakingChange]
    /// The release changes that need a minimum version of each etcd member.
    let etcdMemberChanges: [KubernetesBreakingChange]
    /// The release changes that affect pods or other API objects. Also contains general notes that apply to every
    /// upgrade.
    package let objectChanges: [KubernetesBreakingChange]
    /// The table is complete up to this Kubernetes minor version. For later versions, it has only announced changes.
    /// Raise it only when the rows of a release have been checked against the final release.
    package let lastKnownMinor = 37

    package static let kubernetes = KubernetesBreakingChangeTable(
        EmbeddedTable.read([KubernetesBreakingChange].self, from: embedded_kubernetes_json)
    )

    init(_ facts: [KubernetesBreakingChange]) {
        self.facts = facts
        arguments = Dictionary(grouping: facts.filter { $0.argument != nil }) { $0.argument ?? "" }
        gates = Dictionary(grouping: facts.filter { $0.kind == .gate && $0.when == nil }, by: \.name)
        apis = Dictionary(facts.compactMap { fact in fact.removedAPI.map { ($0, fact) } }) { first, _ in first }
        paths = facts.filter { $0.when?.under != nil }
        volumes = Dictionary(grouping: facts.filter { $0.kind == .volume }, by: \.name)
        kubeadmCleanups = facts.filter { $0.cleaner != nil && $0.component == "kubeadm" }
        nodeChanges = facts.filter { $0.when?.affectsNodes ?? false }
        etcdMemberChanges = facts.filter(\.affectsAllEtcdMembers)
        objectChanges = facts.filter { $0.when?.affectsObjects ?? false }
    }

    /// Returns a note that this Kubernetes minor version cannot be checked, because it is newer than the table. Nil if
    /// the table covers the version.
    package func missedCheck(for minor: Int) -> UpgradeCheckSkippedWarning? {
        if minor <= lastKnownMinor { return nil }
        let last = "1.\(lastKnownMinor)"
        return UpgradeCheckSkippedWarning(
            "for removals in newer Kubernetes releases",
            because: "this version of Evenkeel has data only for releases up to \(last)",
            fix: "use a newer Evenkeel, or read the Kubernetes release notes"
        )
    }

    /// Nil unless the cluster sets feature gates, and goes through a release for which the table lists none.
    package func missedCheckOfGates(in cluster: Cluster) -> UpgradeCheckSkippedWarning? {
        guard let first = gates.values.joined().map(\.minor).min(),
            cluster.nodes.contains(where: { $0.kubeletVersion.map { $0.minor + 1 < first } == true }),
            cluster.upgradeCheckData.arguments.contains(where: { $0.name == KubernetesComponentSetting.featureGates })
        else { return nil }
        let release = "1.\(first)"
        return UpgradeCheckSkippedWarning(
            "the cluster's feature gates",
            because: "this version of Evenkeel only knows about feature gates removed in \(release) or later",
            fix:
                "read the Kubernetes release notes, because a removed feature gate prevents its component from starting"
        )
    }

    /// Returns the Kubernetes release change that removes this API version. Nil if no release removes it.
    package func removal(of api: GroupVersionKind) -> KubernetesBreakingChange? { apis[api] }

    /// Returns the etcd minor version that comes with this Kubernetes minor version. The patch number is 0, because it
    /// varies between Kubernetes patch releases.
    func etcdMinor(broughtBy minor: Int) -> Version? {
        let rows = facts.lazy.filter { $0.minor == minor && $0.kind == .etcd && $0.name.hasPrefix("etcd ") }
        let version = rows.compactMap { Version($0.name.dropFirst("etcd ".count)) }.first
        return version.map { Version(major: $0.major, minor: $0.minor, patch: 0) }
    }

    /// Whether some Kubernetes release removes the kubelet's built-in support for this volume type.
    package func removes(volume kind: String) -> Bool { volumes[kind] != nil }

    package var volumeKinds: [String] { volumes.keys.sorted() }

    /// The changes that remove a volume type, oldest first.
    package func removals(ofVolume kind: String) -> [KubernetesBreakingChange] { volumes[kind] ?? [] }

    /// The changes of all releases that affect this argument.
    package func changes(affecting argument: KubernetesComponentSetting) -> [KubernetesBreakingChange] {
        var found = paths.filter { $0.affects(argument) }
        // For a setting in a configuration file, the table lists only the last keys of the path, such as
        // `kms.apiVersion`. So match the end of the path.
        let parts = argument.name.split(separator: ".")
        let ends = argument.name.hasPrefix("--") ? [] : parts.indices.map { parts[$0...].joined(separator: ".") }
        // Look up `--disable-…` as `--enable-…`. Both flags reject a removed admission plugin, but the table lists only
        // the second.
        let enabling = argument.name.replacing("--disable-", with: "--enable-")
        for name in Set(ends + [argument.name, enabling]) {
            found += (arguments[name] ?? []).filter { $0.affects(argument) }
        }
        if argument.name == KubernetesComponentSetting.featureGates {
            for (gate, value) in argument.settings {
                found += (gates[gate] ?? []).filter { $0.set == nil || $0.set == value }
            }
        }
        return found
    }
}

extension KubernetesBreakingChange {
    /// The component argument that this change affects, or nil. Used as the lookup key.
    fileprivate var argument: String? {
        if let argument = when?.argument { return argument }
        guard name.hasPrefix("--"), when?.under == nil else { return kind == .configuration ? "apiVersion" : nil }
        return String(name.prefix { $0 != "=" })
    }

    fileprivate var removedAPI: GroupVersionKind? {
        guard kind == .api, let end = name.lastIndex(of: "/") else { return nil }
        return GroupVersionKind(String(name[..<end]), String(name[name.index(after: end)...]))
    }

    /// Whether this change applies to the argument's component and value.
    fileprivate func affects(_ argument: KubernetesComponentSetting) -> Bool {
        if let components = when?.components ?? component.map({ [$0] }), !isKubeadmChange {
            guard components.contains(argument.component) else { return false }
        }
        let values = argument.value.split(separator: ",").map(String.init)
        if let mark = name.firstIndex(of: "="), when == nil {
            return values.contains(String(name[name.index(after: mark)...]))
        }
        guard let when else { return kind != .configuration || argument.value == name }
        if let wanted = when.values, Set(wanted).isDisjoint(with: values) { return false }
        if let except = when.except, except.contains(argument.value) { return false }
        if let without = when.without, values.contains(without) { return false }
        if let folder = when.under {
            guard argument.value.hasPrefix(folder) else { return false }
            return !(when.exceptUnder ?? []).contains { argument.value.hasPrefix($0) }
        }
        if let before = when.before {
            guard let version = Version(argument.value), let limit = KubernetesBreakingChange.version(before) else {
                return false
            }
            return version < limit
        }
        return true
    }

    /// True if the change depends on the argument's value.
    var readsValue: Bool {
        guard let when else { return kind != .flag && kind != .etcd || name.contains("=") }
        return when.values != nil || when.except != nil || when.without != nil || when.before != nil
    }

    /// True if this entry is about kubeadm and lists no components. It then applies to the arguments of every
    /// component, such as the kubelet.
    private var isKubeadmChange: Bool { component == "kubeadm" && when?.components == nil }

    /// Parses a version, and also accepts a bare major such as `2`.
    static func version(_ text: String) -> Version? { Version(text.contains(".") ? text : "\(text).0") }
}

extension KubernetesBreakingChange.AffectedClusterCriteria {
    fileprivate var affectsNodes: Bool {
        argument == nil && (runtime ?? kernel) != nil || cgroups != nil || servers != nil || from != nil
    }

    fileprivate var affectsObjects: Bool { objects != nil || pods != nil || addOn != nil || always == true }
}
