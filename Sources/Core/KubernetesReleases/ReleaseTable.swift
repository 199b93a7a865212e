package import ClusterModel
import Foundation

/// All facts of all releases, and the ways to find those that an argument or an object is about.
package struct ReleaseTable: Sendable {
    package let facts: [ReleaseChange]
    /// By the name of the argument, or the last part of a path in a configuration file.
    private let arguments: [String: [ReleaseChange]]
    private let gates: [String: [ReleaseChange]]
    private let apis: [APIVersion: ReleaseChange]
    /// About paths, whatever argument names them.
    private let paths: [ReleaseChange]
    /// By the kind of volume, the oldest minor first.
    private let volumes: [String: [ReleaseChange]]
    /// What kubeadm writes on nodes, and takes out in one release only.
    let kubeadmCleanups: [ReleaseChange]
    /// About a node itself.
    package let nodeChanges: [ReleaseChange]
    /// About pods and other objects, and what is told of every upgrade.
    package let objectChanges: [ReleaseChange]
    /// The last minor whose code was read. Every release removes feature gates; rows of later ones are only announcements.
    package let lastKnownMinor: Int

    package static let kubernetes = ReleaseTable(read([ReleaseChange].self, from: PackageResources.kubernetes_json))

    /// The tables are a part of the program, and its tests read each row.
    static func read<Rows: Decodable>(_ type: Rows.Type, from json: [UInt8]) -> Rows {
        do {
            return try JSONDecoder().decode(type, from: Data(json))
        } catch {
            fatalError("a table of the program cannot be read: \(error)")
        }
    }

    init(_ facts: [ReleaseChange]) {
        self.facts = facts
        arguments = Dictionary(grouping: facts.filter { $0.argument != nil }) { $0.argument ?? "" }
        gates = Dictionary(grouping: facts.filter { $0.kind == .gate && $0.when == nil }, by: \.name)
        apis = Dictionary(facts.compactMap { fact in fact.removedAPI.map { ($0, fact) } }) { first, _ in first }
        paths = facts.filter { $0.when?.under != nil }
        volumes = Dictionary(grouping: facts.filter { $0.kind == .volume }, by: \.name)
        kubeadmCleanups = facts.filter { $0.cleaner != nil && $0.component == "kubeadm" }
        nodeChanges = facts.filter { $0.when?.affectsNodes ?? false }
        objectChanges = facts.filter { $0.when?.affectsObjects ?? false }
        lastKnownMinor = facts.filter { $0.kind == .gate }.map(\.minor).max() ?? 0
    }

    /// Nil for a minor that the table knows.
    package func missedCheck(for minor: Int) -> CheckSkippedForMissingData? {
        if minor <= lastKnownMinor { return nil }
        let last = "1.\(lastKnownMinor)"
        return CheckSkippedForMissingData(
            "what later releases of Kubernetes remove",
            because: "this Evenkeel knows releases up to \(last)",
            fix: "use a newer Evenkeel, or read the release notes of Kubernetes yourself"
        )
    }

    /// The fact that takes away a version of the API; nil for one that every release serves.
    package func removal(of api: APIVersion) -> ReleaseChange? { apis[api] }

    /// The minor of etcd that this minor of Kubernetes brings, by its row `etcd VERSION`. The patch is given as 0, because earlier
    /// patches of Kubernetes bring older ones than the row names.
    func etcdMinor(broughtBy minor: Int) -> Version? {
        let rows = facts.lazy.filter { $0.minor == minor && $0.kind == .etcd && $0.name.hasPrefix("etcd ") }
        let version = rows.compactMap { Version($0.name.dropFirst("etcd ".count)) }.first
        return version.map { Version(major: $0.major, minor: $0.minor, patch: 0) }
    }

    /// Whether some release does not mount such volumes by itself.
    package func removes(volume kind: String) -> Bool { volumes[kind] != nil }

    package var volumeKinds: [String] { volumes.keys.sorted() }

    /// What takes a kind of volumes away, the oldest minor first.
    package func removals(ofVolume kind: String) -> [ReleaseChange] { volumes[kind] ?? [] }

    /// What releases hold against an argument, whatever their minor.
    package func changes(affecting argument: ComponentArgument) -> [ReleaseChange] {
        var found = paths.filter { $0.affects(argument) }
        // A path is known by its end, as `kms.apiVersion`.
        let parts = argument.name.split(separator: ".")
        let ends = argument.name.hasPrefix("--") ? [] : parts.indices.map { parts[$0...].joined(separator: ".") }
        // A plugin that is gone can be switched off no more than on.
        let enabling = argument.name.replacing("--disable-", with: "--enable-")
        for name in Set(ends + [argument.name, enabling]) {
            found += (arguments[name] ?? []).filter { $0.affects(argument) }
        }
        if argument.name == ComponentArgument.featureGates {
            for (gate, value) in argument.settings {
                found += (gates[gate] ?? []).filter { $0.set == nil || $0.set == value }
            }
        }
        return found
    }
}

extension ReleaseChange {
    /// The argument by which it is found; nil where it is about something else.
    fileprivate var argument: String? {
        if let argument = when?.argument { return argument }
        guard name.hasPrefix("--"), when?.under == nil else { return kind == .configuration ? "apiVersion" : nil }
        return String(name.prefix { $0 != "=" })
    }

    fileprivate var removedAPI: APIVersion? {
        guard kind == .api, let end = name.lastIndex(of: "/") else { return nil }
        return APIVersion(String(name[..<end]), String(name[name.index(after: end)...]))
    }

    /// Whether the argument is the one that is meant, with its component and its value.
    fileprivate func affects(_ argument: ComponentArgument) -> Bool {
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
            return !(when.beside ?? []).contains { argument.value.hasPrefix($0) }
        }
        if let before = when.before {
            guard let version = Version(argument.value), let limit = ReleaseChange.version(before) else { return false }
            return version < limit
        }
        return true
    }

    /// Whether the value of its argument decides anything.
    var readsValue: Bool {
        guard let when else { return kind != .flag && kind != .etcd || name.contains("=") }
        return when.values != nil || when.except != nil || when.without != nil || when.before != nil
    }

    /// What kubeadm does, it does to the arguments of others.
    private var isKubeadmChange: Bool { component == "kubeadm" && when?.components == nil }

    /// Reads `2` and `1.6` as well as `1.7.2`.
    static func version(_ text: String) -> Version? { Version(text.contains(".") ? text : "\(text).0") }
}

extension ReleaseChange.Condition {
    fileprivate var affectsNodes: Bool {
        argument == nil && (runtime ?? kernel ?? member) != nil || cgroups != nil || servers != nil || from != nil
    }

    fileprivate var affectsObjects: Bool { objects != nil || pods != nil || addOn != nil || always == true }
}
