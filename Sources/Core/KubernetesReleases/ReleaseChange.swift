/// One thing that a release of Kubernetes takes away or demands: a row of `kubernetes.json`.
package struct ReleaseChange: Hashable, Sendable, Decodable {
    package enum Kind: String, Hashable, Sendable, Decodable {
        /// An argument that its component does not take any more, at all or with some values.
        case flag
        /// A feature gate that is gone, or cannot be set any more.
        case gate
        case api
        /// A version or a value of a configuration file.
        case configuration = "config-api"
        /// A kind of volumes that the kubelet does not mount by itself any more.
        case volume
        case runtime
        case etcd
        case note
    }

    /// The first minor of Kubernetes 1 of which it is true.
    package var minor: Int
    /// The program that it is about; nil for all that read such an argument.
    package var component: String?
    package var kind: Kind
    /// As people search for it: an argument, a gate, `policy/v1beta1/PodSecurityPolicy`.
    package var name: String
    /// The value of a gate that its component refuses; nil where it does not know the gate at all.
    package var set: String?
    /// No version that is still served can read the objects that are stored.
    package var stored: Bool?
    /// Whether something does not start, or an upgrade stops there. False for what is only worth knowing. Nil for what its kind says.
    private var stops: Bool?
    /// What happens, to be read after `from 1.35 on`; nil for the usual effect of its kind.
    package var effect: String?
    /// Nil for the usual one of its kind.
    package var remedy: String?
    /// Replaces `remedy` in clusters of kubeadm.
    var withKubeadm: CommandFix?
    /// What takes its place.
    package var successor: String?
    /// Nil where the name says all.
    package var when: Condition?
    /// The minor whose kubeadm takes the argument out of what it has written on each node.
    package var cleaner: Int?
    /// A file of Kubernetes' sources, or a pull request or issue of kubernetes/kubernetes.
    package var source: String
    /// Nil where the code of both versions shows it.
    package var certainty: String?

    struct CommandFix: Hashable, Sendable, Decodable {
        var remedy: String
        var command: String
    }

    /// What has to be so for the fact to matter. All that is stated has to hold.
    package struct Condition: Hashable, Sendable, Decodable {
        /// An argument, or the end of a path in a configuration file.
        package var argument: String?
        /// The components that have it, in place of the fact's own.
        package var components: [String]?
        /// The argument has one of these values.
        package var values: [String]?
        /// The argument has another value than these.
        package var except: [String]?
        /// The argument has not this value.
        package var without: String?
        /// The value is a path below this folder,
        package var under: String?
        /// and below none of these.
        package var beside: [String]?
        /// The container runtime of the node.
        package var runtime: String?
        /// The runtime, or the version that the argument names, is older.
        package var before: String?
        /// The node has devices, as GPUs.
        package var devices: Bool?
        /// The node's Linux is older.
        package var kernel: String?
        /// The version of the node's control groups.
        package var cgroups: Int?
        /// The node's member of etcd is older.
        package var member: String?
        /// The fact's component is a distribution with etcd built in. Its first releases with an etcd that is new enough.
        package var fixedIn: [String]?
        /// The node serves the API, and others do too.
        package var servers: Bool?
        /// The node comes from a minor before this one.
        package var from: Int?
        /// The node gets this very minor, and not a later one.
        package var lands: Bool?
        /// Objects that are there, by their kind, or what they have in them.
        package var objects: String?
        /// The add-on of this name runs, in the copy that the fact's component ships.
        package var addOn: String?
        /// What pods do; see ``PodHabit``.
        package var pods: DeprecatedPodUsage?
        /// Of a kind of volumes: only nodes without the driver that takes its place are concerned.
        package var driver: Bool?
        /// Every upgrade meets it.
        package var always: Bool?
    }
}

/// What pods do that some release does not honour. The raw values stand in `kubernetes.json`.
package enum DeprecatedPodUsage: String, Hashable, Sendable, Decodable, CaseIterable {
    case selectsMaster = "select node-role.kubernetes.io/master"
    case toleratesOnlyMaster = "tolerate only node-role.kubernetes.io/master"
    case hasSeccompAnnotations = "have seccomp annotations"
    case isStaticWithSeccompAnnotations = "are static and have seccomp annotations"
    case isStaticWithReferences = "are static and name objects of the API"
}

extension ReleaseChange {
    /// Of a version of the API that only the server knows to be deprecated.
    init(api name: String, minor: Int) {
        (self.minor, self.name, kind, component) = (minor, name, .api, "kube-apiserver")
        source = "the API server's own metrics"
    }

    /// What it means for an upgrade.
    package enum Severity: Hashable, Sendable {
        /// Something does not start, or the upgrade stops half-way.
        case blocking
        case warning
        case info
    }

    package var severity: Severity {
        // A cloud's own controllers have releases of their own, and do not change with the nodes.
        if component == "cloud-controller-manager" { return .warning }
        if stops == false { return .info }
        let isOfArguments = kind == .gate && when == nil || kind == .flag || kind == .configuration || isEtcdArgument
        return stops == true || stored == true || isOfArguments ? .blocking : .warning
    }

    private var isEtcdArgument: Bool { kind == .etcd && name.hasPrefix("--") }

    /// Whether an upgrade from one version to another brings it.
    package func isCrossed(from old: Int?, to new: Int) -> Bool { minor <= new && (old.map { $0 < minor } ?? true) }

    /// Whether it is about nodes, and not about objects or those who write them.
    package var affectsNodes: Bool {
        kind != .api && kind != .volume && when?.objects == nil && when?.pods == nil && when?.addOn == nil
    }

    /// Whether it is about the etcd cluster as a whole: one old member puts all members at risk.
    package var affectsAllEtcdMembers: Bool { when?.member != nil }

    /// What a waiver may call it: its name, without spaces.
    package var subject: String { name.split(separator: " ").joined(separator: "-") }

    /// What people do about it.
    package var advice: String {
        let advice = remedy ?? defaultRemedy
        let isReplaced = [.api, .configuration, .flag].contains(kind)
        guard isReplaced, let successor, !advice.contains(successor) else { return advice }
        return "\(advice); in its place: \(successor)"
    }

    private var defaultRemedy: String {
        switch kind {
        case .gate:
            set == nil ? "take it out of --feature-gates and featureGates" : "take it out, or set it to its default"
        case .api where stored == true: "delete all such objects before the upgrade"
        case .api: "change the manifests and clients that use it before the upgrade"
        case .etcd: "take it out of etcd.local.extraArgs in kubeadm-config, or of etcd's own configuration"
        case .volume: "move the data to volumes of a CSI driver before the upgrade"
        case .flag, .configuration, .runtime, .note: "take it out"
        }
    }
}

/// Names a row of the table of releases, for other programs.
package struct ReleaseChangeID: Hashable, Sendable, Codable {
    package var minor: Int
    /// `any` for all components that read such an argument.
    package var component: String
    package var kind: String
    package var name: String

    package init(_ fact: ReleaseChange) {
        (minor, component, kind, name) = (fact.minor, fact.component ?? "any", fact.kind.rawValue, fact.name)
    }
}
