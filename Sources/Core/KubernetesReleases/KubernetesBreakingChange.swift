/// One thing that a Kubernetes release removes or requires. One entry of `kubernetes.json`.
package struct KubernetesBreakingChange: Hashable, Sendable, Decodable {
    package enum Kind: String, Hashable, Sendable, Decodable {
        /// A component no longer accepts a flag, or some values of the flag.
        case flag
        /// A feature gate that was removed, or locked to one value.
        case gate
        case api
        /// An API version or a value that a component no longer accepts in its configuration file.
        case configuration = "config-api"
        /// A volume type that the kubelet no longer mounts by itself.
        case volume
        case runtime
        case etcd
        case note
    }

    /// The first Kubernetes minor version that has this change, for example 35 for 1.35.
    package var minor: Int
    /// The affected Kubernetes component, such as `kubelet`. If nil, the change affects every component that has the
    /// flag or feature gate.
    package var component: String?
    package var kind: Kind
    /// The name that users would search for: a flag, a feature gate, or `policy/v1beta1/PodSecurityPolicy`.
    package var name: String
    /// The value that is now rejected, because the feature gate is locked. Nil if the feature gate was removed.
    package var set: String?
    /// True if stored objects become unreadable, because no remaining API version can read them.
    package var stored: Bool?
    /// True if this release change breaks a component or makes the upgrade fail. If nil, `kind` decides.
    private var stops: Bool?
    /// What this breaking change causes. Messages show this text after `from 1.35 on`. Nil uses the default text for
    /// `kind`.
    package var effect: String?
    /// The advice for the user. If nil, the default advice for the change's `kind` is used.
    package var remedy: String?
    /// The advice and the command that are shown instead of `remedy` in kubeadm clusters.
    var withKubeadm: RemedyWithShellCommand?
    /// The API, flag or driver that replaces the removed one.
    package var successor: String?
    /// Extra conditions that must hold for the change to apply. Nil if the change applies wherever `name` is used.
    package var when: AffectedClusterCriteria?
    /// The Kubernetes minor version in which `kubeadm upgrade` removes this obsolete argument from the nodes.
    package var cleaner: Int?
    /// The source of this information: a file in the Kubernetes source code, or a pull request or issue of
    /// kubernetes/kubernetes. A row of the table that was not confirmed in the source code says so in `certainty`, which
    /// is only for the readers of the table.
    package var source: String

    struct RemedyWithShellCommand: Hashable, Sendable, Decodable {
        var remedy: String
        var command: String
    }

    /// Limits when a Kubernetes release change affects a cluster. Every field that is set must match.
    package struct AffectedClusterCriteria: Hashable, Sendable, Decodable {
        /// The argument that the condition checks. Either a flag, or the last keys of a path in a configuration file,
        /// such as `kms.apiVersion`.
        package var argument: String?
        /// The components whose arguments are checked. If set, this list is used instead of `KubernetesBreakingChange.component`.
        package var components: [String]?
        /// The change applies only if the argument has one of these values.
        package var values: [String]?
        /// The change applies only if the argument has none of these values.
        package var except: [String]?
        /// The change applies only if this value is missing from the checked argument, which is a comma-separated list.
        package var without: String?
        /// The change applies only if the argument's value is a path below this folder.
        package var under: String?
        /// The folders that are excluded from the `under` condition.
        package var exceptUnder: [String]?
        /// The change applies only to nodes with this container runtime.
        package var runtime: String?
        /// The breaking change affects only versions older than this one. The version comes from the argument, or from
        /// the container runtime if `runtime` is set.
        package var before: String?
        /// If true, the change applies only to nodes that have devices, such as GPUs.
        package var devices: Bool?
        /// The change applies only to nodes whose kernel is older than this version.
        package var kernel: String?
        /// The change applies only to nodes with this cgroup version.
        package var cgroups: Int?
        /// The minimum version that an etcd member must have. The change applies only to nodes with an older etcd
        /// member.
        package var member: String?
        /// If true, the change applies only to a node that runs an API server, in a cluster with several API servers.
        package var servers: Bool?
        /// A Kubernetes minor version. The change applies only to nodes that start the upgrade from an older minor
        /// version.
        package var from: Int?
        /// If true, this breaking change applies only if its minor version is the final target of the upgrade. It does
        /// not apply to an intermediate version.
        package var lands: Bool?
        /// An object kind or a feature. The release change applies only if the cluster uses it.
        package var objects: String?
        /// Limits this release change to clusters with the named add-on. The add-on must have come with the Kubernetes
        /// distribution.
        package var addOn: String?
        /// The change applies only if some pods use this deprecated feature.
        package var pods: DeprecatedPodFeature?
        /// Used for a volume type that a CSI driver replaces. If true, the change affects only nodes without that CSI
        /// driver.
        package var driver: Bool?
        /// The change applies to every upgrade.
        package var always: Bool?

        private enum CodingKeys: String, CodingKey {
            case argument, components, values, except, without, under
            case exceptUnder = "beside"
            case runtime, before, devices, kernel, cgroups, member, servers, from, lands, objects, addOn, pods,
                driver, always
        }
    }
}

/// Pod features that some release no longer supports. The raw values are used in `kubernetes.json`.
package enum DeprecatedPodFeature: String, Hashable, Sendable, Decodable, CaseIterable {
    case selectsMaster = "select node-role.kubernetes.io/master"
    case toleratesOnlyMaster = "tolerate only node-role.kubernetes.io/master"
    case hasSeccompAnnotations = "have seccomp annotations"
    case isStaticWithSeccompAnnotations = "are static and have seccomp annotations"
    case isStaticWithReferences = "are static and name objects of the API"
    case usesPullSecretOfAnother = "use an image that another pod pulls with a secret"
}

extension KubernetesBreakingChange {
    /// Creates the breaking change for an API removal that is known only from the API server's metrics.
    init(api name: String, minor: Int) {
        (self.minor, self.name, kind, component) = (minor, name, .api, "kube-apiserver")
        source = "the API server's own metrics"
    }

    /// How serious a change is for an upgrade.
    package enum Severity: Hashable, Sendable {
        /// A component does not start, or the upgrade stops halfway.
        case blocking
        case warning
        case info
    }

    package var severity: Severity {
        // Cloud controller managers have their own releases, and are not upgraded with the nodes.
        if component == "cloud-controller-manager" { return .warning }
        if stops == false { return .info }
        let isOfArguments = kind == .gate && when == nil || kind == .flag || kind == .configuration || isEtcdArgument
        return stops == true || stored == true || isOfArguments ? .blocking : .warning
    }

    private var isEtcdArgument: Bool { kind == .etcd && name.hasPrefix("--") }

    /// Whether an upgrade from minor `old` to minor `new` includes this change.
    package func isCrossed(from old: Int?, to new: Int) -> Bool { minor <= new && (old.map { $0 < minor } ?? true) }

    /// True if the change affects nodes. False if it affects API objects or API clients.
    package var affectsNodes: Bool {
        kind != .api && kind != .volume && when?.objects == nil && when?.pods == nil && when?.addOn == nil
    }

    /// True if the change affects the whole etcd cluster: one old member puts all members at risk.
    package var affectsAllEtcdMembers: Bool { when?.member != nil }

    /// `name` with dashes instead of spaces. The user types this name to accept a finding about the change.
    package var dashedName: String { name.split(separator: " ").joined(separator: "-") }

    /// The full advice for the user.
    package var advice: String {
        let advice = remedy ?? defaultRemedy
        let isReplaced = [.api, .configuration, .flag].contains(kind)
        guard isReplaced, let successor, !advice.contains(successor) else { return advice }
        return "\(advice); replacement: \(successor)"
    }

    private var defaultRemedy: String {
        switch kind {
        case .gate:
            set == nil
                ? "remove the feature gate from --feature-gates, and from featureGates in the component's config"
                : "remove the setting, or reset it to its default"
        case .api where stored == true: "delete all such objects before the upgrade"
        case .api: "update the manifests and clients that use this API before the upgrade"
        case .etcd: "remove the flag from etcd.local.extraArgs in kubeadm-config, or from etcd's own config"
        case .volume: "migrate the data to CSI volumes before the upgrade"
        case .flag, .configuration, .runtime, .note: "remove it"
        }
    }
}

/// Identifies one change in a Kubernetes release (one entry of `kubernetes.json`) in machine-readable output.
package struct KubernetesBreakingChangeID: Hashable, Sendable, Codable {
    package var minor: Int
    /// The affected Kubernetes component, such as `kubelet`. The value `any` means every component that has the flag or
    /// feature gate.
    package var component: String
    package var kind: String
    package var name: String

    package init(_ fact: KubernetesBreakingChange) {
        (minor, component, kind, name) = (fact.minor, fact.component ?? "any", fact.kind.rawValue, fact.name)
    }
}
